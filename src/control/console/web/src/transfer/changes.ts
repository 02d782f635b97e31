// Tells the screens that files have changed. A job that changes thousands makes them reload only
// now and then.
import { useEffect, useState } from "preact/hooks";

import type { Folder } from "./places";

interface Watcher extends Folder {
  isOutdated: boolean;
  tell: () => void;
}

const TELL_EVERY_MS = 2000;

const watchers = new Set<Watcher>();
let timer: number | undefined;

export function tellChanges(): void {
  clearTimeout(timer);
  timer = undefined;
  for (const watcher of watchers) {
    if (watcher.isOutdated) watcher.tell();
    watcher.isOutdated = false;
  }
}

export function noteChange(bucket: string, key: string): void {
  for (const watcher of watchers) {
    watcher.isOutdated ||= watcher.bucket === bucket && key.startsWith(watcher.prefix);
  }
  timer ??= setTimeout(tellChanges, TELL_EVERY_MS);
}

export function announceChange(bucket: string, key: string): void {
  noteChange(bucket, key);
  tellChanges();
}

/** Anything in the bucket may have changed. */
export function announceChangeOfAll(bucket: string): void {
  for (const watcher of watchers) watcher.isOutdated ||= watcher.bucket === bucket;
  tellChanges();
}

/** Grows when something at or below the prefix has changed. */
export function useChanges(bucket: string, prefix: string): number {
  const [count, setCount] = useState(0);
  useEffect(() => {
    const watcher = { bucket, prefix, isOutdated: false, tell: () => setCount((was) => was + 1) };
    watchers.add(watcher);
    return () => void watchers.delete(watcher);
  }, [bucket, prefix]);
  return count;
}
