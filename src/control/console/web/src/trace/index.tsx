// The requests of all nodes as they end, each refusal with its reason.
import "./trace.css";

import { useMemo, useRef, useState } from "preact/hooks";

import { go, useRoute, withQuery } from "../router";
import { language, t } from "../texts";
import {
  Badge,
  Button,
  Empty,
  ErrorBox,
  Name,
  Notice,
  Page,
  Table,
  formatList,
  useDebounced,
  visible,
} from "../ui";
import { Filters, useFilter } from "./filters";
import { RequestPanel, whoOf } from "./panel";
import { MOST_ROWS, type Traced, clearSeen, matches, useWatch } from "./watch";

const clock = new Intl.DateTimeFormat(language, { timeStyle: "medium" });

function linkOf({ id }: Traced): string {
  return withQuery({ request: id });
}

function Request({ row }: { row: Traced }) {
  const about = row.target || (row.key ? `${row.bucket}/${row.key}` : row.bucket);
  return (
    <div class="trace-request">
      <a href={linkOf(row)}>
        <Name text={about ? `${row.operation} ${about}` : row.operation} />
      </a>
      {row.reason && (
        <div class="trace-reason muted small">
          <Name wrap text={row.reason} />
        </div>
      )}
    </div>
  );
}

function Requests({ rows, open }: { rows: readonly Traced[]; open?: string }) {
  return (
    <Table
      lazy
      label={t.frame.requests}
      rows={rows}
      rowKey={(row) => row.id}
      current={open}
      onRowClick={(row) => go(linkOf(row))}
      columns={[
        { title: t.trace.request, cell: (row) => <Request row={row} /> },
        {
          title: t.trace.status,
          width: "5rem",
          narrow: "bare",
          cell: ({ status }) => <Badge tone={status >= 400 ? "danger" : "ok"}>{status}</Badge>,
        },
        { title: t.audit.user, width: "10rem", cell: (row) => <Name text={whoOf(row)} /> },
        {
          title: t.trace.duration,
          width: "7rem",
          align: "end",
          narrow: "bare",
          cell: (row) => t.trace.milliseconds(row.duration_us / 1000),
        },
        {
          title: t.audit.when,
          width: "8rem",
          narrow: "bare",
          cell: ({ time }) => clock.format(new Date(time)),
        },
      ]}
    />
  );
}

export function Trace() {
  const { request: open } = useRoute().query;
  const typed = useFilter();
  const filter = useDebounced(typed);
  const [isPaused, setPaused] = useState(false);
  const { rows: all, news, error, dropped, interrupted } = useWatch(filter, isPaused);
  const rows = useMemo(() => all.filter((row) => matches(row, filter)), [all, filter]);
  // It stays open when newer requests push it out of the list.
  const opened = useRef<Traced | undefined>(undefined);
  if (opened.current?.id !== open) opened.current = all.find((row) => row.id === open);
  const nodes = visible(formatList(news?.watched ?? []));
  const actions = (
    <>
      <Button onClick={clearSeen}>{t.trace.clear}</Button>
      <Button icon={isPaused ? "play" : "pause"} onClick={() => setPaused(!isPaused)}>
        {isPaused ? t.trace.goOn : t.trace.pause}
      </Button>
    </>
  );
  return (
    <Page title={t.frame.requests} description={t.trace.about} actions={actions}>
      <Filters filter={typed} />
      <div class="stack">
        <ErrorBox error={error} title={t.trace.notWatched} />
        {[...(news?.notes ?? []), ...(news?.not_known ?? [])].map((sentence) => (
          <Notice key={sentence} tone="warning">
            {visible(sentence)}
          </Notice>
        ))}
        {dropped > 0 && <Notice tone="warning">{t.trace.dropped(dropped)}</Notice>}
        <p class="muted small" role="status">
          {isPaused ? t.trace.paused : nodes && t.trace.watching(nodes)}{" "}
          {interrupted.length > 0 && t.trace.interrupted(visible(formatList(interrupted)))}{" "}
          {all.length === MOST_ROWS && t.trace.onlyNewest(MOST_ROWS)}
        </p>
        {rows.length > 0 && <Requests rows={rows} open={open} />}
        {rows.length === 0 && nodes && (
          <Empty icon="eye" title={t.trace.nothingYet}>
            {t.trace.nothingYetHint}
          </Empty>
        )}
      </div>
      {opened.current && <RequestPanel row={opened.current} />}
    </Page>
  );
}
