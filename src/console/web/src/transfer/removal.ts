// Jobs that remove: files, the delete markers above deleted files, or all that a bucket holds.
import { RequestError, isDenied, s3, unless, xml } from "../api";
import { t } from "../texts";
import { noteChange } from "./changes";
import { Job, type Outcome } from "./job";
import { type Asker, filesOf, uploadsIn, versionsBelow } from "./listing";
import { abortUpload } from "./multipart";
import { type Many, inParallel } from "./parallel";
import { type Picked, titleOf } from "./places";

interface Target {
  version?: string;
  /** Of a delete marker: when it was made. */
  markerTime?: string;
}

/** It counts as one, and is done when all its targets are gone. */
interface Removal {
  key: string;
  targets: readonly Target[];
}

const BATCH = 250;
const MOST_UNDONE = 200_000;
const BEYOND_XML = /[\p{Cc}\uFFFE\uFFFF]/u;

class Remover {
  constructor(
    private readonly job: Job,
    private readonly headers: Record<string, string> = {},
    private readonly onRemoved?: (key: string) => void,
  ) {}

  async removeAll(removals: Many<Removal>): Promise<void> {
    let batch: Removal[] = [];
    let size = 0;
    for await (const removal of removals) {
      if (BEYOND_XML.test(removal.key) || removal.targets.length > BATCH) {
        await this.job.one(removal.key, () => this.removeOne(removal));
        continue;
      }
      batch.push(removal);
      size += removal.targets.length;
      if (size < BATCH) continue;
      await this.removeBatch(batch);
      [batch, size] = [[], 0];
    }
    if (size > 0) await this.removeBatch(batch);
  }

  private get bucket(): string {
    return this.job.plan.place.bucket;
  }

  private removed(key: string): Outcome {
    noteChange(this.bucket, key);
    this.onRemoved?.(key);
    return "done";
  }

  // A marker is removed only while it has its time and no size: where versioning is suspended, a
  // new file takes over the version id of the marker.
  private async removeOne({ key, targets }: Removal): Promise<Outcome> {
    const { bucket, headers } = this;
    for (const { version, markerTime } of targets) {
      const query = {
        versionId: version,
        "x-amz-if-match-last-modified-time": markerTime,
        "x-amz-if-match-size": markerTime && 0,
      };
      await this.job.persist(() => s3({ method: "DELETE", bucket, key, query, headers }));
    }
    return this.removed(key);
  }

  private async removeBatch(batch: readonly Removal[]): Promise<void> {
    const { job, bucket, headers } = this;
    const objects = batch.flatMap(({ key, targets }) =>
      targets.map(({ version, markerTime }) =>
        xml("Object", [
          xml("Key", key),
          version !== undefined && xml("VersionId", version),
          markerTime !== undefined && xml("LastModifiedTime", markerTime),
          markerTime !== undefined && xml("Size", 0),
        ]),
      ),
    );
    const request = { bucket, query: { delete: "" }, headers, body: xml("Delete", objects) };
    const result = await job.persist(async () => (await s3({ method: "POST", ...request })).xml);
    const idOf = (key: string, version = "") => `${version}/${key}`;
    const answers = new Map(
      result.children.map((entry) => [idOf(entry.text("Key"), entry.text("VersionId")), entry]),
    );
    const unsettled = [];
    for (const removal of batch) {
      const { key } = removal;
      const found = removal.targets.map(({ version }) => answers.get(idOf(key, version)));
      const denial = found.find((entry) => entry?.text("Code") === "AccessDenied");
      if (found.every((entry) => entry?.name === "Deleted")) job.count(key, this.removed(key));
      else if (!denial) unsettled.push(removal);
      else {
        const error = new RequestError(403, "AccessDenied", denial.text("Message"));
        job.fail({ key, error, again: () => this.removeOne(removal) });
      }
    }
    await job.each(unsettled, (removal) => this.removeOne(removal));
  }
}

/** The deleted files that have a version to come back to, with the markers above it. */
export async function* deletedAmong(asker: Asker, picked: Picked, only?: ReadonlySet<string>) {
  const { bucket, files, folders } = picked;
  const places = [
    ...files.map(({ key }) => ({ prefix: key, isFile: true })),
    ...folders.map((prefix) => ({ prefix, isFile: false })),
  ];
  for (const { prefix, isFile } of places) {
    let above: { key: string; targets: Target[] } | undefined;
    for await (const entry of versionsBelow(asker, bucket, prefix, isFile ? 20 : 1000)) {
      const { key, version, isMarker } = entry;
      if (isFile && key !== prefix) break;
      if (entry.isLatest)
        above = isMarker && only?.has(key) !== false ? { key, targets: [] } : undefined;
      if (above?.key === key && isMarker)
        above.targets.push({ version, markerTime: entry.modified });
      if (isMarker) continue;
      if (above?.key === key) yield { ...above, size: entry.size };
      above = undefined;
      if (isFile) break;
    }
  }
}

export function startUndelete(picked: Picked, total?: number, only?: ReadonlySet<string>): void {
  const job = new Job({ words: t.transfer.undeleteWords, what: titleOf(picked), place: picked });
  job.total = total;
  void job.run(async () => {
    const missing = new Set(only ?? picked.files.map((file) => file.key));
    async function* found() {
      for await (const removal of deletedAmong(job, picked, only)) {
        missing.delete(removal.key);
        yield removal;
      }
    }
    await new Remover(job).removeAll(found());
    const nothing = () => Promise.reject(new Error(t.transfer.nothingToUndelete));
    for (const key of missing) await job.one(key, nothing);
  });
}

export function startDelete(picked: Picked, total: number | undefined, canUndo: boolean): void {
  const job = new Job({ words: t.transfer.deleteWords, what: titleOf(picked), place: picked });
  job.total = total;
  const deleted = new Set<string>();
  const undo = () => {
    job.dismiss();
    startUndelete(picked, job.files, deleted);
  };
  const keep = (key: string) => {
    if (deleted.size < MOST_UNDONE) deleted.add(key);
    job.undo = deleted.size < MOST_UNDONE ? undo : undefined;
  };
  async function* removals() {
    for await (const { key } of filesOf(job, picked)) yield { key, targets: [{}] };
  }
  void job.run(() => new Remover(job, {}, canUndo ? keep : undefined).removeAll(removals()));
}

/** Asks nothing. Resolves at the end, with whether all is gone. */
export function emptyBucket(
  bucket: string,
  { thenDelete = false, bypassGovernance = false } = {},
): Promise<boolean> {
  const what = t.transfer.quoted(bucket);
  const words = thenDelete ? t.transfer.deleteBucketWords(what) : t.transfer.emptyWords(what);
  const job = new Job({ words, what, place: { bucket, prefix: "" }, isWhole: true });
  async function* removals() {
    for await (const { key, version } of versionsBelow(job, bucket, "")) {
      yield { key, targets: [{ version }] };
    }
  }
  return job.run(async () => {
    const bypass = bypassGovernance ? { "x-amz-bypass-governance-retention": "true" } : undefined;
    await new Remover(job, bypass).removeAll(removals());
    if (job.failed > 0) return;
    try {
      await inParallel(uploadsIn(job, bucket), (upload) =>
        job.persist(() => abortUpload({ bucket, ...upload })),
      );
    } catch (error) {
      if (!thenDelete || !isDenied(error)) throw error; // they go with the bucket
    }
    if (thenDelete) {
      await job.persist(() => unless(s3({ method: "DELETE", bucket }), "NoSuchBucket"));
    }
  });
}
