// The ways into the past of a bucket: showing what was deleted, and rewinding to a time.
import { useState } from "preact/hooks";

import { may } from "../api";
import { go, links } from "../router";
import { t } from "../texts";
import { askRestore, lastRestore } from "../transfer";
import { Button, Dialog, Field, LinkButton, Notice, formatTime, openDialog, useLoad } from "../ui";
import { type BucketDetails, type Place, folderOf, linkTo, withoutPanel } from "./place";
import { TimeInput, localText, timeOf, zoneHint } from "./time_input";

const HOUR_MS = 3_600_000;

interface PastProps {
  place: Place;
  details: BucketDetails;
}

function NoPast({ details, onClose }: { details: BucketDetails; onClose: () => void }) {
  const maySwitch = details.may.versioning.write;
  const settings = maySwitch && (
    <LinkButton href={links.bucketSettings(details.name, "protection")}>
      {t.browse.toVersioning}
    </LinkButton>
  );
  return (
    <Dialog title={t.browse.noPast} footer={settings} onClose={onClose}>
      <p>{t.browse.noPastHint}</p>
      <p>{maySwitch ? t.browse.noPastSwitch : t.browse.noPastAsk}</p>
    </Dialog>
  );
}

function Rewind({ place, onClose }: { place: Place; onClose: () => void }) {
  const [text, setText] = useState(() => localText(place.at ?? Date.now() - HOUR_MS, true));
  const shortcuts = [
    [t.browse.hourAgo, 1],
    [t.browse.dayAgo, 24],
    [t.browse.weekAgo, 7 * 24],
  ] as const;
  // Times are shown to the second, so all of that second belongs to it.
  const rewind = () => go(linkTo({ ...withoutPanel(place), at: timeOf(text) + 999 }));
  // Only a shortcut: if it cannot be read, the dialog works without it.
  const last = useLoad((signal) => lastRestore(place.bucket, signal), [place.bucket]).data;
  return (
    <Dialog
      title={t.browse.rewindTitle}
      description={t.browse.rewindHint}
      submit={t.browse.rewind}
      onSubmit={rewind}
      onClose={onClose}
    >
      <Field
        label={t.browse.dateAndTime}
        hint={zoneHint()}
        error={timeOf(text) > Date.now() && t.browse.notPast}
      >
        <TimeInput withSeconds value={text} onChange={setText} />
      </Field>
      <div class="row">
        {shortcuts.map(([label, hours]) => (
          <Button small onClick={() => setText(localText(Date.now() - hours * HOUR_MS, true))}>
            {label}
          </Button>
        ))}
        {last && (
          <LinkButton
            small
            href={linkTo({ bucket: last.bucket, prefix: last.prefix, at: Date.parse(last.began) })}
            onClick={onClose}
          >
            {t.browse.beforeRestore}
          </LinkButton>
        )}
      </div>
    </Dialog>
  );
}

const askTime = (place: Place) =>
  void openDialog((close) => <Rewind place={place} onClose={close} />);

export function PastButtons({ place, details }: PastProps) {
  if (!details.may.list_versions && !place.deleted) return null;
  const isOff = details.versioning === "never";
  const explain = () => void openDialog((close) => <NoPast details={details} onClose={close} />);
  const toggle = () => go(linkTo({ ...withoutPanel(place), deleted: !place.deleted }));
  return (
    <>
      <Button
        kind="quiet"
        icon="trash"
        aria-pressed={!!place.deleted}
        onClick={isOff && !place.deleted ? explain : toggle}
      >
        {t.browse.showDeleted}
      </Button>
      <Button kind="quiet" icon="history" onClick={isOff ? explain : () => askTime(place)}>
        {t.browse.rewind}
      </Button>
    </>
  );
}

export function RewoundBanner({ place, details }: { place: Place; details?: BucketDetails }) {
  const { bucket, prefix, at } = place;
  if (at === undefined) return null;
  const isFolder = prefix === folderOf(prefix);
  const mayRestore =
    may("admin:RestoreBucket") || (details?.may.write && details.may.read_versions);
  const restore = async () => {
    const hasBegun = await askRestore({ bucket, prefix, folders: [prefix], files: [] }, at);
    if (hasBegun) go(linkTo({ ...withoutPanel(place), at: undefined }));
  };
  const actions = (
    <>
      {isFolder && mayRestore && (
        <Button small onClick={() => void restore()}>
          {prefix === "" ? t.browse.restoreBucket : t.browse.restoreFolder}
        </Button>
      )}
      <LinkButton small kind="primary" href={linkTo({ ...withoutPanel(place), at: undefined })}>
        {t.browse.backToNow}
      </LinkButton>
    </>
  );
  const hasGaps = details?.versioning === "never" || details?.versioning === "suspended";
  return (
    <Notice
      alert
      tone="accent"
      icon="history"
      title={t.browse.rewound(formatTime(at, "second"))}
      actions={actions}
    >
      {hasGaps ? t.browse.rewoundWithGaps : t.browse.rewoundHint}
    </Notice>
  );
}
