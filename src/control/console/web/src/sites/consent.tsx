// What has not followed to the second site. A decision names the digest of what the dialog shows,
// so it fails if the first site has changed that meanwhile.
import type { ConsentItem } from "api-types";
import { useState } from "preact/hooks";

import { may } from "../api";
import { EVERY_MS, change, useLive } from "../operator/status";
import { Prose } from "../operator/words";
import { t } from "../texts";
import {
  Badge,
  Button,
  Code,
  Dialog,
  Empty,
  ErrorBox,
  Loaded,
  Name,
  Section,
  Table,
  type Tone,
  openDialog,
  proseOf,
  sentenceOf,
  useAction,
  visible,
} from "../ui";
import { Pager } from "./pager";

const TONES: Record<string, Tone> = { waiting: "warning", conflict: "danger", accepted: "info" };

const nameOf = ({ kind, name, what }: ConsentItem) => t.sites.item(kind, name, what);
const isOpen = ({ state }: ConsentItem) => state === "waiting" || state === "conflict";

function Side({ label, text }: { label: string; text: string }) {
  const shown = text
    .split("\n")
    .map((line) => visible(line))
    .join("\n");
  return <Code titled label={label} text={text} shown={shown || t.sites.nothing} />;
}

function Review({ item, onClose }: { item: ConsentItem; onClose: () => void }) {
  const decides = may("admin:DecideSiteConsent");
  const refuse = useAction(async () => {
    await change("POST /v1/site/consent/decide", { refuse: [item.digest] });
    onClose();
  });
  return (
    <Dialog
      size="wide"
      danger
      title={visible(nameOf(item))}
      description={<Prose text={proseOf(item.why)} />}
      submit={decides && item.can_be_accepted ? t.sites.accept : undefined}
      onSubmit={() => change("POST /v1/site/consent/decide", { accept: [item.digest] })}
      footer={
        decides &&
        isOpen(item) && (
          <Button busy={refuse.busy} onClick={() => refuse.run()}>
            {t.sites.refuse}
          </Button>
        )
      }
      onClose={onClose}
    >
      {(item.now || item.proposed) && (
        <div class="grid">
          <Side label={t.sites.now} text={item.now} />
          <Side label={t.sites.proposed} text={item.proposed} />
        </div>
      )}
      {item.can_be_accepted && <p class="muted small">{t.sites.acceptMeans}</p>}
      <ErrorBox error={refuse.error} />
    </Dialog>
  );
}

function review(item: ConsentItem): void {
  void openDialog((close) => <Review item={item} onClose={close} />);
}

/** `isPast`: a promoted site lists what had not followed, and decides only about versions. */
export function Consent({ isPast }: { isPast?: boolean }) {
  const [after, setAfter] = useState("");
  const load = useLive("POST /v1/site/consent", { after }, EVERY_MS);
  if (isPast && !after && load.error === undefined && !load.data?.items.length) return null;
  return (
    <Section
      title={isPast ? t.sites.past : t.sites.consent}
      description={isPast ? t.sites.pastAbout : t.sites.consentAbout}
    >
      <Loaded load={load}>
        {({ items, next }) => (
          <>
            <Table
              label={t.sites.consent}
              rows={items}
              rowKey={({ digest }) => digest}
              group={(item) => (isOpen(item) ? 0 : 1)}
              empty={<Empty title={t.sites.noConsent} />}
              columns={[
                {
                  title: t.sites.change,
                  cell: (item) => (
                    <>
                      <Name wrap text={nameOf(item)} />
                      <div class="muted small sites-text">{sentenceOf(item.why)}</div>
                    </>
                  ),
                },
                {
                  title: t.replication.state,
                  narrow: "bare",
                  width: "9rem",
                  cell: ({ state }) => (
                    <Badge tone={TONES[state]}>{t.sites.states[state] ?? state}</Badge>
                  ),
                },
                {
                  title: t.ui.actions,
                  narrow: "bare",
                  width: "7rem",
                  align: "end",
                  cell: (item) => (
                    <Button
                      small
                      label={t.sites.reviewThis(visible(nameOf(item)))}
                      onClick={() => review(item)}
                    >
                      {t.sites.review}
                    </Button>
                  ),
                },
              ]}
            />
            <Pager after={after} next={next} onGo={setAfter} />
          </>
        )}
      </Loaded>
    </Section>
  );
}
