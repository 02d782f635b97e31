// The whole report of an import as a file. The JSON is that of `hamster import report -json`.
import type {
  ImportBucketPage,
  ImportCounts,
  ImportFinding,
  ImportFindingPage,
  ImportJob,
  ImportedBucket,
} from "api-types";

import { admin, keepSessionAlive } from "../api";
import { saveParts } from "../browse/download";
import { t } from "../texts";
import { visible } from "../ui";
import { amountOf, copiedOf, kindOf, smallCounts, titleOf, traitsOf, verdictOf } from "./facts";

type Line = [name: string, value: string] | false;

interface Form {
  head: (job: ImportJob) => string;
  bucket: (bucket: ImportedBucket, at: number, job: ImportJob) => string;
  middle: string;
  finding: (finding: ImportFinding, at: number) => string;
  end: (notListed: number) => string;
}

const listed = (entry: object, at: number) => `${at > 0 ? "," : ""}\n${JSON.stringify(entry)}`;

const AS_JSON: Form = {
  head: (job) => `{"import":${JSON.stringify(job)},\n"buckets":[`,
  bucket: listed,
  middle: '],\n"findings":[',
  finding: listed,
  end: (notListed) => `],\n"findings_not_listed":${notListed}}\n`,
};

function table(lines: Line[]): string {
  return lines
    .map((line) => (line && line[1] ? `  ${line[0].padEnd(21)} ${visible(line[1])}\n` : ""))
    .join("");
}

function countLines({ stage }: ImportJob, counts: ImportCounts): Line[] {
  return [
    [t.imports.atSource, amountOf(counts.versions, counts.bytes)],
    [t.imports.toCopy, amountOf(counts.new_versions, counts.new_bytes)],
    stage !== "survey" && [t.imports.copied, copiedOf(counts)],
    stage === "compare" && [t.imports.equal, amountOf(counts.equal, counts.equal_bytes)],
    ...smallCounts(counts),
  ];
}

const AS_TEXT: Form = {
  head: (job) =>
    `${titleOf(job)}\n${verdictOf(job).title}\n` +
    table([
      [t.imports.source, job.url],
      [t.imports.beganBy, job.user],
      [t.imports.began, job.began],
      [t.imports.ended, job.ended ?? ""],
      job.state === "failed" && [t.imports.failed, job.error],
      ...countLines(job, job.counts),
    ]),
  bucket: (bucket, _, job) =>
    `\n${visible(bucket.name)}\n` +
    (bucket.left_out
      ? `  ${kindOf("left_out")}\n`
      : table([
          [t.owner.settings, traitsOf(bucket)],
          ...countLines(job, bucket.counts),
          [t.imports.digestThere, bucket.source_digest],
          [t.imports.digestHere, bucket.own_digest],
        ])),
  middle: `\n${t.imports.findings}\n`,
  finding: ({ kind, bucket, key, version_id: version, text }) => {
    const words = [key ? `${bucket}/${key}` : bucket, version && t.imports.version(version), text];
    return table([[kindOf(kind), words.filter(Boolean).join(" · ")]]);
  },
  end: (notListed) => (notListed > 0 ? `  ${t.imports.findingsNotListed(notListed)}\n` : ""),
};

/** Of an import that has ended. No file is saved unless all pages were read. */
export async function saveReport(job: ImportJob, format: "txt" | "json"): Promise<void> {
  const { number } = job;
  const form = format === "json" ? AS_JSON : AS_TEXT;
  const parts: BlobPart[] = [form.head(job)];
  let [buckets, findings] = [0, 0];
  const release = keepSessionAlive();
  try {
    for (let after: string | null = ""; after !== null;) {
      const page: ImportBucketPage = await admin("POST /v1/imports/buckets", { number, after });
      parts.push(new Blob(page.buckets.map((bucket) => form.bucket(bucket, buckets++, job))));
      after = page.next;
    }
    parts.push(form.middle);
    for (let after: number | null = 0; after !== null;) {
      const page: ImportFindingPage = await admin("POST /v1/imports/findings", { number, after });
      parts.push(new Blob(page.findings.map((finding) => form.finding(finding, findings++))));
      after = page.next;
    }
  } finally {
    release();
  }
  saveParts([...parts, form.end(job.findings - findings)], `import-${number}.${format}`);
}
