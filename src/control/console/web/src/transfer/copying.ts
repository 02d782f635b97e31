// Copies, moves and renames. A source is deleted only after its copy is stored, and only if it is
// still the object that was copied. No copy lands on a key that is itself to be copied.
import { call, hasCode, isAbort, isDenied, s3, unless } from "../api";
import { t } from "../texts";
import { formatPercent } from "../ui";
import { noteChange } from "./changes";
import { Job, type Outcome, type Words } from "./job";
import { Landing, landFolders } from "./landing";
import { filesOf, measure, totalOf } from "./listing";
import { type Condition, IF_ABSENT } from "./multipart";
import { type Head, type Written, copyObject, headObject, headOfSource } from "./objects";
import {
  type FileVersion,
  type Folder,
  type Picked,
  checkLength,
  isFolderKey,
  keysOf,
  titleOf,
} from "./places";
import { type CopyPlan, agreedPlan } from "./plans";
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

/** Whether it is what the plan makes: the same content under a weaker lock is not. */
function isResultOf({ head, headers }: CopyPlan, there: Head): boolean {
  const facts = ({ etag, size, metadata, raw }: Head) =>
    JSON.stringify([etag, size, metadata, raw.get("x-amz-tagging-count")]);
  const shown = Object.keys(headers).filter((name) => /object-lock|encryption$/.test(name));
  return (
    facts(there) === facts(head) && shown.every((name) => there.raw.get(name) === headers[name])
  );
}

/** Undefined if a file is in the way. */
async function tryCopy(
  job: Job,
  plan: CopyPlan,
  condition: Condition,
): Promise<Written | undefined> {
  const { from, head, to } = plan;
  const doubt = { wasRepeated: false };
  const asker = {
    signal: job.signal,
    persist: <T>(request: () => Promise<T>) =>
      job.persist((isRepeated) => {
        doubt.wasRepeated ||= isRepeated;
        return request();
      }),
  };
  let copied = 0;
  const onProgress = (bytes: number) =>
    (job.note = t.transfer.copiedOf(formatPercent((copied += bytes) / head.size)));
  try {
    return await copyObject(asker, { ...plan, condition, onProgress });
  } catch (error) {
    if (!hasCode(error, "PreconditionFailed")) throw error;
    const isOfSource =
      condition !== IF_ABSENT || (await headOfSource(job, from)).etag !== head.etag;
    if (isOfSource) throw new Error(t.transfer.changed, { cause: error });
    // What is in the way may be this very copy, whose answer was lost.
    const there = doubt.wasRepeated && (await headObject(to).catch(() => undefined));
    return there && isResultOf(plan, there) ? there : undefined;
  } finally {
    if (copied > 0) job.note = undefined;
  }
}

interface Errand {
  job: Job;
  moves: boolean;
  /** Of a key at the destination. */
  isSource: (key: string) => boolean;
}

/** A plan that was carried out. */
interface Copied extends CopyPlan {
  /** Undefined for the empty object of a folder that was there already. */
  written?: Written;
}

/** Undefined if the file is skipped. */
async function copyFile(
  { job, moves, isSource }: Errand,
  from: FileVersion,
  landing: Landing,
): Promise<Copied | undefined> {
  const agreed = new Set<string>();
  for (;;) {
    const to = { bucket: job.plan.place.bucket, key: landing.key };
    checkLength(to.key);
    if (isSource(to.key)) throw new Error(t.transfer.amongSources);
    const plan = (await landing.mayWrite()) && (await agreedPlan(job, { from, to, moves }, agreed));
    if (!plan) return undefined;
    const { size, raw } = plan.head;
    const isInVain = size > LARGE_BYTES && (await landing.seemsTaken());
    const written = !isInVain && (await tryCopy(job, plan, landing.condition));
    if (written) return { ...plan, written };
    if (isFolderKey(to.key) && size === 0) return plan;
    const modified_ms = Date.parse(raw.get("last-modified") ?? "");
    if (!(await landing.settle("file", { size, modified_ms }))) return undefined;
  }
}

async function isCopyThere({ to, head, written }: Copied): Promise<boolean> {
  const there = await unless(headObject(to), "Http404").catch((error: unknown) => {
    throw isDenied(error) ? new Error(t.transfer.copyIsHidden, { cause: error }) : error;
  });
  if (!there || !written) return !!there;
  const facts = ({ etag, version = "null", size, metadata }: Head) =>
    JSON.stringify([etag, version, size, metadata]);
  return facts(there) === facts({ ...head, ...written });
}

async function deleteSource(job: Job, plan: Copied): Promise<void> {
  const { head } = plan;
  const { bucket, key } = plan.from;
  const modified = head.raw.get("last-modified") ?? undefined;
  const query = { "If-Match": head.etag, "x-amz-if-match-last-modified-time": modified };
  const removeIfSame = async () => {
    const { state, mark } = await call("plan-copy", { bucket, key });
    if (state !== plan.state) throw new Error(t.transfer.changedSince);
    const headers: Record<string, string> = mark ? { "x-hamster-if-mark": mark } : {};
    await s3({ method: "DELETE", bucket, key, query, headers });
  };
  const remove = () => unless(removeIfSame(), "NoSuchKey");
  const removeLater = async () => {
    if (!(await isCopyThere(plan))) throw new Error(t.transfer.copyIsGone);
    await remove();
  };
  try {
    // The first try does not wait for a pause or a cancel, which would leave the file twice.
    await remove().catch((error: unknown) => {
      if (isDenied(error) || hasCode(error, "PreconditionFailed")) throw error;
      return job.persist(removeLater);
    });
  } catch (error) {
    const isChanged = hasCode(error, "PreconditionFailed");
    const why = isChanged ? t.transfer.changedSince : isAbort(error) ? "" : reasonOf(error);
    throw new Error(t.transfer.copiedOnly(why), { cause: error });
  }
  noteChange(bucket, key);
}

export function startCopy(picked: Picked, to: Destination, words: Words, moves: boolean): void {
  const job = new Job({ words, what: titleOf(picked), place: to, folders: picked.folders.length });
  const pickedKeys = new Set(picked.files.map((file) => file.key));
  const isSource = (key: string) =>
    to.bucket === picked.bucket &&
    (pickedKeys.has(key) || picked.folders.some((prefix) => key.startsWith(prefix)));
  const { bucket } = picked;
  const transfer = async (key: string, wanted: string | undefined): Promise<Outcome> => {
    if (wanted === undefined) return "skipped";
    const plan = await copyFile(
      { job, moves, isSource },
      { bucket, key },
      new Landing(job, wanted),
    );
    if (!plan) return "skipped";
    noteChange(to.bucket, plan.to.key);
    if (moves) await deleteSource(job, plan);
    return "done";
  };
  void job.run(async () => {
    job.total = totalOf(await measure(filesOf(job, picked)));
    const folders = new Map(
      picked.folders.map((prefix) => [to.keyFor(prefix), { bucket, prefix }]),
    );
    const landed = await landFolders(job, folders);
    await job.each(filesOf(job, picked), ({ key }) => transfer(key, landed(to.keyFor(key))));
  });
}
