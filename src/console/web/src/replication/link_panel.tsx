// One link: what it owes, why it fails, and the comparison of both sides.
import type { LinkComparison, LinkDifference, LinkReport } from "api-types";
import { useLayoutEffect, useState } from "preact/hooks";

import { admin, keepSessionAlive, may } from "../api";
import { change } from "../operator/status";
import { Prose } from "../operator/words";
import { go, links } from "../router";
import { t } from "../texts";
import {
  Badge,
  Button,
  ErrorBox,
  Facts,
  Name,
  Notice,
  Progress,
  Section,
  When,
  confirm,
  formatBytes,
  formatCount,
  formatDuration,
  sentenceOf,
  toast,
  useAction,
  visible,
} from "../ui";
import { type LinkName, LinkState, choiceOf } from "./link_table";

const MOST_SHOWN = 100;

interface Compared {
  equal: number;
  bytes: number;
  faults: number;
  owed: number;
  leftOut: number;
  others: number;
  /** The first ones; faults push the others out. */
  shown: LinkDifference[];
  /** Undefined at the end. */
  next?: string;
}

const AT_START: Compared = {
  equal: 0,
  bytes: 0,
  faults: 0,
  owed: 0,
  leftOut: 0,
  others: 0,
  shown: [],
  next: "",
};

const isFault = ({ kind }: LinkDifference) => kind === "missing" || kind === "different";
const matters = (one: LinkDifference) => isFault(one) || one.kind === "covers";

function joined(
  had: Compared,
  { equal, equal_bytes, differences, next }: LinkComparison,
): Compared {
  const all = [...had.shown, ...differences];
  const faults = differences.filter(isFault).length;
  return {
    equal: had.equal + equal,
    bytes: had.bytes + equal_bytes,
    faults: had.faults + faults,
    owed: had.owed + differences.filter(({ kind }) => kind === "owed").length,
    leftOut: had.leftOut + differences.filter(({ kind }) => kind === "left-out").length,
    others: had.others + differences.length - faults,
    shown: [...all.filter(matters), ...all.filter((one) => !matters(one))].slice(0, MOST_SHOWN),
    next: next || undefined,
  };
}

function Version(props: { name: string; id: string; text: string }) {
  return (
    <div class="grow">
      <Name wrap text={props.name} />
      <div class="muted small replication-text">
        {props.id && t.imports.version(visible(props.id))}
      </div>
      <div class="small replication-text">{sentenceOf(props.text)}</div>
    </div>
  );
}

function Verdict({ link, got }: { link: LinkName; got: Compared }) {
  const mend = useAction(async () => {
    await change("POST /v1/replication/mend", choiceOf(link));
    toast(t.replication.mending);
  });
  const equal = t.replication.equal(got.equal, formatBytes(got.bytes));
  if (got.faults === 0 && got.leftOut === 0) {
    const title = got.owed > 0 ? t.replication.noFaultButOwed : t.replication.noFault;
    return (
      <Notice alert tone="ok" title={title}>
        {equal}
      </Notice>
    );
  }
  return (
    <>
      <Notice
        alert
        tone={got.faults > 0 ? "danger" : "warning"}
        title={got.faults > 0 ? t.replication.faults(got.faults) : t.replication.noFaultButLeftOut}
      >
        {equal}
      </Notice>
      {may("admin:SetReplication") && (
        <div>
          <Button busy={mend.busy} onClick={() => mend.run()}>
            {t.replication.mend}
          </Button>
        </div>
      )}
      <ErrorBox error={mend.error} />
    </>
  );
}

function Comparison({ link }: { link: LinkName }) {
  const { bucket, remote, remote_bucket } = link;
  const [got, setGot] = useState<Compared | undefined>(undefined);
  const [error, setError] = useState<unknown>(undefined);
  const reads = got?.next !== undefined && error === undefined;
  useLayoutEffect(() => {
    if (!reads) return;
    const asking = new AbortController();
    const { signal } = asking;
    admin("POST /v1/replication/verify", { bucket, remote, remote_bucket, after: got.next }, signal)
      .then((page) => signal.aborted || setGot(joined(got, page)))
      .catch((reason: unknown) => signal.aborted || setError(reason));
    return () => asking.abort();
  }, [reads, got, bucket, remote, remote_bucket]);
  useLayoutEffect(() => (reads ? keepSessionAlive() : undefined), [reads]);
  const restart = () => {
    setError(undefined);
    setGot(reads ? undefined : AT_START);
  };
  const found = got ? got.faults + got.others : 0;
  return (
    <Section level={3} title={t.replication.comparison} description={t.replication.compareHint}>
      <div>
        <Button onClick={restart}>{reads ? t.ui.cancel : t.replication.compare}</Button>
      </div>
      {reads && (
        <>
          <Progress label={t.replication.comparison} />
          <p class="muted small">{t.replication.equal(got.equal, formatBytes(got.bytes))}</p>
        </>
      )}
      <ErrorBox error={error} title={t.replication.notCompared} retry={() => setError(undefined)} />
      {got && got.next === undefined && <Verdict link={link} got={got} />}
      {got && found > 0 && (
        <ul class="stack replication-list">
          {got.shown.map((one) => (
            <li class="row nowrap">
              <Version name={one.key} id={one.version_id} text={one.text} />
              <Badge tone={isFault(one) ? "danger" : matters(one) ? "warning" : "neutral"}>
                {t.replication.kinds[one.kind] ?? one.kind}
              </Badge>
            </li>
          ))}
        </ul>
      )}
      {found > MOST_SHOWN && <p class="muted small">{t.replication.firstOf(MOST_SHOWN, found)}</p>}
    </Section>
  );
}

/** Without a key: all that have failed. */
function askSkip(link: LinkReport, key?: string) {
  return confirm({
    title:
      key === undefined
        ? t.replication.askSkip(link.failed)
        : t.replication.askSkipKey(visible(key)),
    body: t.replication.skipMeans,
    action: t.replication.skip,
    danger: true,
    run: async () => {
      // One call gives up only so many. Those that fail meanwhile must not keep this going.
      let all = 0;
      for (let more = true; more;) {
        const { skipped, failed } = await change("POST /v1/replication/skip", {
          ...choiceOf(link),
          key,
        });
        all += skipped;
        more = key === undefined && skipped > 0 && failed > 0 && all < link.failed;
      }
      toast(t.replication.skippedNow(all));
    },
  });
}

function Failed({ link }: { link: LinkReport }) {
  const steers = may("admin:SetReplication");
  const named = link.failed_versions;
  return (
    <Section level={3} title={t.replication.failedVersions} description={t.replication.failedHint}>
      <ul class="stack replication-list">
        {named.map(({ key, version_id: id, why }) => (
          <li key={`${id} ${key}`} class="row nowrap">
            <Version name={key} id={id} text={why} />
            {steers && (
              <Button
                small
                label={t.replication.skipKey(visible(key))}
                onClick={() => void askSkip(link, key)}
              >
                {t.replication.skip}
              </Button>
            )}
          </li>
        ))}
      </ul>
      {named.length < link.failed && (
        <p class="muted small">{t.replication.firstOf(named.length, link.failed)}</p>
      )}
      {steers && link.failed > 1 && (
        <div>
          <Button onClick={() => void askSkip(link)}>{t.replication.skipAll}</Button>
        </div>
      )}
    </Section>
  );
}

function askStop(link: LinkReport) {
  return confirm({
    title: t.replication.askStop,
    body: t.replication.stopMeans(link.owed),
    action: t.replication.stop,
    danger: true,
    run: async () => {
      await change("POST /v1/replication/remove", choiceOf(link));
      go(links.replication());
    },
  });
}

export function LinkPanel({ link }: { link: LinkReport }) {
  return (
    <>
      {link.error && (
        <Notice
          tone="danger"
          title={t.replication.failingFor(formatDuration(link.failing_seconds))}
        >
          <p class="replication-text">
            <Prose text={sentenceOf(link.error)} />
          </p>
        </Notice>
      )}
      <Facts
        facts={[
          [t.replication.state, <LinkState link={link} />],
          [t.replication.lag, formatDuration(link.lag_seconds)],
          [t.replication.owed, t.imports.amount(link.owed, formatBytes(link.owed_bytes))],
          [t.imports.copied, formatCount(link.copied)],
          link.skipped > 0 && [t.replication.skipped, formatCount(link.skipped)],
          link.last_arrived !== null && [
            t.replication.lastArrived,
            <When time={link.last_arrived} />,
          ],
        ]}
      />
      {link.is_sweeping && <p class="muted small">{t.replication.sweeping}</p>}
      {link.failed > 0 && <Failed link={link} />}
      <Comparison link={link} />
      {may("admin:SetReplication") && (
        <>
          <hr />
          <div>
            <Button kind="danger" onClick={() => void askStop(link)}>
              {t.replication.stop}
            </Button>
          </div>
        </>
      )}
    </>
  );
}
