// A date and a time of day in the user's zone.
import { t } from "../texts";
import { Input } from "../ui";

/** As the field holds it: "2030-01-31T08:00", with seconds if they are asked for and not zero. */
export function localText(ms: number, withSeconds = false): string {
  const text = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString();
  return text.slice(0, withSeconds ? 19 : 16).replace(/(T\d\d:\d\d):00$/, "$1");
}

/** NaN while it is incomplete. */
export function timeOf(text: string): number {
  return new Date(text).getTime();
}

export function zoneHint(): string {
  return t.browse.zone(Intl.DateTimeFormat().resolvedOptions().timeZone.replaceAll("_", " "));
}

interface TimeInputProps {
  value: string;
  onChange: (text: string) => void;
  withSeconds?: boolean;
  optional?: boolean;
}

export function TimeInput({ withSeconds, optional, ...text }: TimeInputProps) {
  const limits = { min: "1970-01-02T00:00", max: "9999-12-30T00:00", step: withSeconds ? 1 : 60 };
  return <Input type="datetime-local" required={!optional} {...limits} {...text} />;
}
