// What the screens and the report say of an import, in the same words.
import type { ImportCounts, ImportJob, ImportedBucket } from "api-types";

import { t } from "../texts";
import { Badge, type Tone, formatBytes, formatCount, formatList, sentenceOf } from "../ui";

type Line = [name: string, value: string];

export const titleOf = (job: ImportJob) => t.imports.title(job.number, job.dry_run);
export const amountOf = (versions: number, bytes: number) =>
  t.imports.amount(versions, formatBytes(bytes));
export const copiedOf = (counts: ImportCounts) => amountOf(counts.copied, counts.copied_bytes);
export const kindOf = (kind: string) => t.imports.kinds[kind] ?? kind;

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

/** Of one that has ended. */
export function verdictOf(job: ImportJob): { tone: Tone; title: string; text: string } {
  const rest = job.dry_run ? t.imports.nothingChanged : t.imports.stays;
  if (job.state === "stopped") return { tone: "neutral", title: t.imports.stopped, text: rest };
  if (job.state !== "done")
    return { tone: "danger", title: t.imports.failed, text: `${sentenceOf(job.error)}\n${rest}` };
  if (job.dry_run) {
    const text = job.findings > 0 ? t.imports.dryRunFindings : "";
    return job.complete
      ? { tone: "info", title: t.imports.dryRunDone, text }
      : { tone: "warning", title: t.imports.dryRunLacks, text };
  }
  return job.complete
    ? { tone: "ok", title: t.imports.complete, text: t.imports.completeHint }
    : { tone: "warning", title: t.imports.incomplete, text: t.imports.incompleteHint };
}

/** The counts that are not 0, and have no figure of their own. */
export function smallCounts(counts: ImportCounts): Line[] {
  const kinds = [
    "left_out",
    "not_kept",
    "missing",
    "different",
    "deleted_at_source",
    "written_here",
  ] as const;
  const all: [string, number][] = [
    [t.imports.unchanged, counts.unchanged],
    [t.imports.updated, counts.updated],
    [t.imports.locked, counts.locked],
    ...kinds.map((kind): [string, number] => [kindOf(kind), counts[kind]]),
  ];
  return all
    .filter(([, number]) => number > 0)
    .map(([name, number]) => [name, formatCount(number)]);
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
