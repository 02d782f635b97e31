// Making a key, with an end and a limit if they are wanted.
import { useState } from "preact/hooks";

import { PolicyEditor } from "../owner";
import { t } from "../texts";
import { Dialog, Field, Input, Select, formatDuration, formatTime, openDialog } from "../ui";
import { type BucketAccess, BucketFields, NO_BUCKET, targetOf } from "./bucket_fields";
import { change } from "./changes";
import { ChosenPairFields, trimmed } from "./chosen_pair";
import { KeyNameField } from "./key_name";
import { NewPairDialog } from "./new_pair";
import type { KeyPair } from "./tools";

export interface KeyWish {
  key_name?: string;
  expires_ms?: number;
  policy?: string;
  access?: BucketAccess;
  chosen?: KeyPair;
}

const HOUR_S = 3600;
const LIFETIMES_S = [1, 24, 7 * 24, 30 * 24, 90 * 24, 365 * 24].map((hours) => hours * HOUR_S);
const LIMITS = ["none", "bucket", "policy"] as const;

interface KeyDialogProps {
  description: string;
  mayName: boolean;
  mayEnd: boolean;
  mayLimit: boolean;
  mayChoose?: boolean;
  /** The key ends then at the latest. */
  latestMs?: number;
  /** Fills the variables of a policy that is tried. */
  user?: string;
  make: (wish: KeyWish) => Promise<KeyPair & { expires_ms?: number }>;
  /** Shown with the secret. */
  afterwards?: string;
  onClose: () => void;
}

export function KeyDialog(props: KeyDialogProps) {
  const { latestMs } = props;
  const [name, setName] = useState("");
  // Seconds, "" for as late as can be, or "day".
  const [end, setEnd] = useState("");
  const [day, setDay] = useState("");
  const [limit, setLimit] = useState<(typeof LIMITS)[number]>("none");
  const [place, setPlace] = useState(NO_BUCKET);
  const [policy, setPolicy] = useState("");
  const [chosen, setChosen] = useState<KeyPair>();

  const endOfDay = new Date(`${day}T23:59:59`).getTime();
  const fits = (seconds: number) => !latestMs || Date.now() + 1000 * seconds < latestMs;
  const ends = [
    { value: "", label: latestMs ? t.access.endsLatest(formatTime(latestMs)) : t.access.never },
    ...LIFETIMES_S.filter(fits).map((seconds) => ({
      value: String(seconds),
      label: t.access.endsIn(formatDuration(seconds)),
    })),
    ...(fits(24 * HOUR_S) ? [{ value: "day", label: t.access.endsOnDay }] : []),
  ];
  const submit = async () => {
    const lifetime = end === "" ? undefined : Date.now() + 1000 * Number(end);
    const wish = {
      key_name: name.trim() || undefined,
      expires_ms: end === "day" ? endOfDay : lifetime,
      policy: limit === "policy" ? policy : undefined,
      access: limit === "bucket" ? place : undefined,
      chosen: trimmed(chosen),
    };
    const pair = await change(() => props.make(wish));
    const endsMs = pair.expires_ms ?? wish.expires_ms;
    const notes = [endsMs && t.access.endsAt(formatTime(endsMs)), props.afterwards];
    void openDialog((close) => (
      <NewPairDialog
        title={t.access.keyMade}
        pair={pair}
        {...(wish.access && targetOf(place))}
        onClose={close}
      >
        {notes.filter(Boolean).join(" ")}
      </NewPairDialog>
    ));
  };
  return (
    <Dialog
      title={t.access.createKey}
      description={props.description}
      size={limit === "policy" ? "wide" : undefined}
      submit={t.access.create}
      onSubmit={submit}
      onClose={props.onClose}
    >
      {props.mayName && <KeyNameField value={name} onChange={setName} />}
      {props.mayEnd && (
        <Field label={t.access.ends}>
          <Select value={end} options={ends} onChange={setEnd} />
        </Field>
      )}
      {end === "day" && (
        <Field label={t.access.lastDay} error={endOfDay < Date.now() && t.access.dayPast}>
          <Input required type="date" max="9999-12-30" value={day} onChange={setDay} />
        </Field>
      )}
      {props.mayLimit && (
        <Field label={t.access.limit} hint={limit !== "none" && t.access.limitHint}>
          <Select
            value={limit}
            options={LIMITS.map((one) => ({ value: one, label: t.access.limits[one] }))}
            onChange={setLimit}
          />
        </Field>
      )}
      {limit === "bucket" && <BucketFields value={place} onChange={setPlace} />}
      {limit === "policy" && (
        <PolicyEditor kind="key" value={policy} onChange={setPolicy} user={props.user} />
      )}
      {props.mayChoose && <ChosenPairFields value={chosen} onChange={setChosen} />}
    </Dialog>
  );
}
