// What transfers work on: folders, files, and what the user has picked among them.
import { t } from "../texts";
import { visible } from "../ui";

/** A file as the user has seen it. */
export interface Seen {
  key: string;
  size?: number;
  etag?: string;
  modified_ms?: number;
}

export interface Folder {
  bucket: string;
  /** Empty, or it ends in a slash. */
  prefix: string;
}

/**
 * `prefix` is the folder that is shown. Paths at a destination begin below it. Nothing that is
 * picked lies in a folder that is picked, too.
 */
export interface Picked extends Folder {
  /** Whole prefixes. Each stands for all keys below it. */
  folders: readonly string[];
  files: readonly Seen[];
}

export interface FileVersion {
  bucket: string;
  key: string;
  /** Without it: the current one. */
  version?: string;
}

const MOST_KEY_BYTES = 1024;

/** Of a file or a folder: the prefix of the folder in which it lies. */
export function parentOf(key: string): string {
  return key.slice(0, key.slice(0, -1).lastIndexOf("/") + 1);
}

export function nameOf(key: string): string {
  return key.slice(parentOf(key).length).replace(/\/$/, "");
}

/** The empty object that stands for a folder. */
export function isFolderKey(key: string): boolean {
  return key.endsWith("/");
}

/** A proxy would refuse a much longer URL, with a message that does not help. */
export function checkLength(key: string): void {
  if (new TextEncoder().encode(key).length > MOST_KEY_BYTES) throw new Error(t.transfer.tooLong);
}

/** Of what the user has typed. It may end in a slash. */
export function pathError(path: string): string | false {
  if (/(^|\/)\.\.?(\/|$)/.test(path)) return t.transfer.nameOfDots;
  return /(^|\/)\//.test(path) && t.transfer.needlessSlash;
}

export function keysOf({ folders, files }: Picked): string[] {
  return [...folders, ...files.map((file) => file.key)];
}

/** For a sentence: the name of a single file or folder, or how many there are. */
export function titleOf(picked: Picked): string {
  const [first = "", ...others] = keysOf(picked);
  if (others.length > 0) return t.transfer.things(picked.files.length, picked.folders.length);
  return t.transfer.quoted(visible(first === "" ? picked.bucket : nameOf(first) || first));
}

export function pathOf({ bucket, prefix }: Folder): string {
  return `${bucket}/${prefix}`;
}
