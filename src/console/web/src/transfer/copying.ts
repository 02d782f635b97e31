// Copies, moves and renames. A source is deleted only after its copy is stored, and only if it is
// still the object that was copied. No copy lands on a key that is itself to be copied.
import { hasCode, isAbort, s3, unless } from "../api";
import { t } from "../texts";
import { formatPercent } from "../ui";
import { noteChange } from "./changes";
import { Job, type Outcome, type Words } from "./job";
import { filesOf, isKnownToExist, measure, totalOf } from "./listing";
import { type Condition, IF_ABSENT } from "./multipart";
import { type Head, copyObject, headObject, headOfSource } from "./objects";
import {
  type FileVersion,
  type Folder,
  type Picked,
  checkLength,
  isFolderKey,
  keysOf,
  titleOf,
} from "./places";
import { reasonOf } from "./reasons";

export interface Destination extends Folder {
  /** The whole key of the copy of a file, or the prefix of that of a folder. */
  keyFor: (key: string) => string;
}

/** Only for such a file is it worth asking first whether the copy would be in vain. */
const LARGE_BYTES = 1024 ** 3;

/** What speaks against the destination, if anything. */
export function objection(picked: Picked, to: Destination): string | undefined {
  if (picked.bucket !== to.bucket) return undefined;
  if (keysOf(picked).some((key) => to.keyFor(key) === key)) return t.transfer.samePlace;
  const isInside = picked.folders.some((prefix) => to.keyFor(prefix).startsWith(prefix));
  return isInside ? t.transfer.intoItself : undefined;
}

function isSame(one: Head, other: Head): boolean {
  const facts = ({ etag, size, metadata }: Head) => JSON.stringify([etag, size, metadata]);
  return facts(one) === facts(other);
}

async function copyFile(job: Job, from: FileVersion, head: Head, to: FileVersion) {
  const doubt = { wasRepeated: false };
  const asker = {
    signal: job.signal,
    persist: <T>(request: () => Promise<T>) =>
      job.persist((isRepeated) => {
        doubt.wasRepeated ||= isRepeated;
        return request();
      }),
  };
  /** False if a file is in the way. */
  const copy = async (condition: Condition) => {
    let copied = 0;
    const onProgress = (bytes: number) =>
      (job.note = t.transfer.copiedOf(formatPercent((copied += bytes) / head.size)));
    try {
      await copyObject(asker, { from, head, to, condition, onProgress });
      return true;
    } catch (error) {
      if (!hasCode(error, "PreconditionFailed")) throw error;
      const isOfSource =
        condition !== IF_ABSENT || (await headOfSource(job, from)).etag !== head.etag;
      if (isOfSource) throw new Error(t.transfer.changed, { cause: error });
      return false;
    } finally {
      if (copied > 0) job.note = undefined;
    }
  };
  const isFolder = isFolderKey(to.key) && head.size === 0;
  if (job.answers.file !== true || isFolder) {
    const isTaken = head.size > LARGE_BYTES && (await isKnownToExist(job, to.bucket, to.key));
    if ((!isTaken && (await copy(IF_ABSENT))) || isFolder) return true;
    // What is in the way may be this very copy, whose answer was lost.
    const there = doubt.wasRepeated && (await headObject(to).catch(() => undefined));
    if (there && isSame(there, head)) return true;
    if (!(await job.mayReplace(to.bucket, to.key))) return false;
  }
  return copy({});
}

async function deleteSource(job: Job, { bucket, key }: FileVersion, head: Head): Promise<void> {
  const modified = head.raw.get("last-modified") ?? undefined;
  const query = { "If-Match": head.etag, "x-amz-if-match-last-modified-time": modified };
  const remove = () => unless(s3({ method: "DELETE", bucket, key, query }), "NoSuchKey");
  try {
    // The first try does not wait for a pause or a cancel, which would leave the file twice.
    await remove().catch(() => job.persist(remove));
  } catch (error) {
    const isChanged = hasCode(error, "PreconditionFailed");
    const why = isChanged ? t.transfer.changedSince : isAbort(error) ? "" : reasonOf(error);
    throw new Error(t.transfer.copiedOnly(why), { cause: error });
  }
  noteChange(bucket, key);
}

export function startCopy(picked: Picked, to: Destination, words: Words, moves: boolean): void {
  const job = new Job({ words, what: titleOf(picked), place: to });
  const pickedKeys = new Set(picked.files.map((file) => file.key));
  const isPicked = (key: string) =>
    to.bucket === picked.bucket &&
    (pickedKeys.has(key) || picked.folders.some((prefix) => key.startsWith(prefix)));
  const transfer = async ({ key }: { key: string }): Promise<Outcome> => {
    const from = { bucket: picked.bucket, key };
    const target = { bucket: to.bucket, key: to.keyFor(key) };
    checkLength(target.key);
    if (isPicked(target.key)) throw new Error(t.transfer.amongSources);
    if (!(await job.mayWrite(target.key))) return "skipped";
    const head = await headOfSource(job, from);
    if (!(await copyFile(job, from, head, target))) return "skipped";
    noteChange(target.bucket, target.key);
    if (moves) await deleteSource(job, from, head);
    return "done";
  };
  void job.run(async () => {
    job.total = totalOf(await measure(filesOf(job, picked)));
    await job.each(filesOf(job, picked), transfer);
  });
}
