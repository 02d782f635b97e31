// Numbers, sizes, times and lists as people read them. Sizes are binary, as on the command line.
import { language, t } from "../texts";

/** A date, an ISO text, or milliseconds since 1970. */
export type Time = Date | string | number;

export const BYTE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];

// The words are those of the texts; the order of day and month is the user's, if that fits.
const locale =
  navigator.languages.find((tag) => /^[a-z]+-[A-Z]{2}$/.test(tag) && tag.startsWith(language)) ??
  language;

const whole = new Intl.NumberFormat(locale, { maximumFractionDigits: 0 });
const tenths = new Intl.NumberFormat(locale, { maximumFractionDigits: 1 });
const percent = new Intl.NumberFormat(locale, { style: "percent" });
const day = new Intl.DateTimeFormat(locale, { dateStyle: "medium" });
const minute = new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeStyle: "short" });
const second = new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeStyle: "long" });
const relative = new Intl.RelativeTimeFormat(locale);
const lists = {
  conjunction: new Intl.ListFormat(locale),
  disjunction: new Intl.ListFormat(locale, { type: "disjunction" }),
};

const DAY_S = 86400;
const TIME_UNITS = [
  ["year", 365 * DAY_S],
  ["day", DAY_S],
  ["hour", 3600],
  ["minute", 60],
  ["second", 1],
] as const;

export function formatCount(count: number): string {
  return whole.format(count);
}

export function formatBytes(bytes: number): string {
  let unit = 0;
  while (bytes >= 1023.5 * 1024 ** unit && unit < BYTE_UNITS.length - 1) unit++;
  const amount = bytes / 1024 ** unit;
  return `${(amount < 100 && unit > 0 ? tenths : whole).format(amount)} ${BYTE_UNITS[unit] ?? ""}`;
}

/** Of a share from 0 to 1. What is not complete never reads 100%. */
export function formatPercent(share: number): string {
  return percent.format(share < 1 ? Math.min(share, 0.99) : share);
}

function unitOf(seconds: number) {
  return TIME_UNITS.find(([, size]) => seconds >= size) ?? TIME_UNITS[4];
}

/** In the largest unit that fits: "1.5 hours". */
export function formatDuration(seconds: number): string {
  const [unit, size] = unitOf(seconds);
  const maximumFractionDigits = size >= 3600 && seconds < 10 * size ? 1 : 0;
  const options = { style: "unit", unit, unitDisplay: "long", maximumFractionDigits } as const;
  return (seconds / size).toLocaleString(locale, options);
}

/** "second" also names the time zone. */
export function formatTime(time: Time, to: "day" | "minute" | "second" = "minute"): string {
  const date = new Date(time);
  return Number.isNaN(date.getTime()) ? "" : { day, minute, second }[to].format(date);
}

/** "3 hours ago", "in 2 days"; the date, if it is more than a month away. */
export function formatRelative(time: Time, now = Date.now()): string {
  const seconds = (new Date(time).getTime() - now) / 1000;
  const distance = Math.abs(seconds);
  if (distance < 60) return seconds > 10 ? t.ui.soon : t.ui.justNow;
  if (!(distance < 30 * DAY_S)) return formatTime(time, "day");
  const [unit, size] = unitOf(distance * 1.01); // 59.9 minutes are an hour
  return relative.format(Math.round(seconds / size), unit);
}

/** "a, b, and c" */
export function formatList(
  items: readonly string[],
  type: keyof typeof lists = "conjunction",
): string {
  return lists[type].format(items);
}
