// The uploads that this browser has begun for this user and not ended. They are remembered over a
// reload or a crash. The file itself is not: the user must choose it again.
import { session } from "../api";
import { Remembered } from "../storage";
import { Store } from "../store";

interface Begun {
  /** Of a large file: the id of its upload. */
  id: string;
  bucket: string;
}

export interface UnfinishedFile extends Begun {
  is: "file";
  key: string;
  /** On the user's disk. It is not that of the key if the user has kept both files. */
  name?: string;
  size: number;
  modified: number;
  sent: number;
}

/** An upload of several files. */
export interface UnfinishedBatch extends Begun {
  is: "batch";
  prefix: string;
  what: string;
}

export type Unfinished = UnfinishedFile | UnfinishedBatch;

const LOCK = "hamster-upload:";

/** Changes when `abandoned()` may have. */
export const unfinishedChanges = new Store({});

const running = new Set<string>();
let remembered: Remembered<Unfinished[]> | undefined;

// A page serves one user only.
function memory(): Remembered<Unfinished[]> {
  if (!remembered) {
    remembered = new Remembered(`uploads:${session().arn}`);
    remembered.onChangeInOtherTab(() => unfinishedChanges.set({}));
  }
  return remembered;
}

function others(id: string): Unfinished[] {
  return (memory().get() ?? []).filter((upload) => upload.id !== id);
}

export function remember(upload: Unfinished): void {
  memory().set([...others(upload.id), upload]);
}

export function forget(id: string): void {
  const left = others(id);
  memory().set(left.length > 0 ? left : undefined);
  unfinishedChanges.set({});
}

/** While `work` runs, the upload does not count as abandoned. */
export async function whileRunning<T>(id: string, work: () => Promise<T>): Promise<T> {
  running.add(id);
  unfinishedChanges.set({});
  try {
    // The lock tells other tabs. Over plain HTTP there are no locks.
    if (!isSecureContext) return await work();
    return await navigator.locks.request(LOCK + id, { mode: "shared" }, work);
  } finally {
    running.delete(id);
    unfinishedChanges.set({});
  }
}

/** Those on which no tab works. */
export async function abandoned(): Promise<Unfinished[]> {
  const { held = [] } = isSecureContext ? await navigator.locks.query() : {};
  return (memory().get() ?? []).filter(
    ({ id }) => !running.has(id) && !held.some((lock) => lock.name === LOCK + id),
  );
}
