// What the screens say of an import. Verdicts and the labels of counters come from the node.
import type {
  ImportCounts,
  ImportJob,
  ImportLabel,
  ImportedBucket,
  ReportVerdict,
} from "api-types";

import { t } from "../texts";
import { Badge, Notice, type Tone, formatBytes, formatCount, formatList, visible } from "../ui";

type Line = [name: string, value: string];

export const titleOf = (job: ImportJob) => t.imports.title(job.number, job.dry_run);
export const amountOf = (versions: number, bytes: number) =>
  t.imports.amount(versions, formatBytes(bytes));
export const copiedOf = (counts: ImportCounts) => amountOf(counts.copied, counts.copied_bytes);
export const capitalized = (label: string): string =>
  label.charAt(0).toUpperCase() + label.slice(1);

const TONES: Partial<Record<string, Tone>> = {
  running: "info",
  complete: "ok",
  incomplete: "warning",
  failed: "danger",
};

function stateOf({ state, complete, dry_run: isDryRun }: ImportJob): string {
  if (state !== "done" || isDryRun) return state;
  return complete ? "complete" : "incomplete";
}

export function StateBadge({ job }: { job: ImportJob }) {
  const state = stateOf(job);
  return <Badge tone={TONES[state]}>{t.imports.states[state] ?? state}</Badge>;
}

export function VerdictNotice({ verdict: { tone, title, text } }: { verdict: ReportVerdict }) {
  return (
    <Notice alert tone={tone as Tone} title={visible(title)}>
      {text}
    </Notice>
  );
}

export function KindBadge({ kind, labels }: { kind: string; labels: ImportLabel[] }) {
  const { label = kind, tone = "neutral" } = labels.find(({ name }) => name === kind) ?? {};
  return <Badge tone={tone as Tone}>{capitalized(label)}</Badge>;
}

/** Of those that are not 0. */
export function countLines(counts: ImportCounts, labels: ImportLabel[]): Line[] {
  return labels.flatMap(({ name, label }): Line[] => {
    const number = counts[name as keyof ImportCounts];
    return number > 0 ? [[capitalized(label), formatCount(number)]] : [];
  });
}

export function traitsOf(bucket: ImportedBucket): string {
  return [
    bucket.versioning === "suspended" && t.imports.suspended,
    bucket.was_here && t.imports.wasHere,
    bucket.settings.length > 0 && t.imports.kept(formatList(bucket.settings)),
  ]
    .filter(Boolean)
    .join(" · ");
}
