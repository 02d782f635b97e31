// Reading what an object is, and copying it on the server with all that belongs to it. A copy is of
// the object that was looked at: if that has changed meanwhile, nothing is written.
import { type S3Request, hasCode, s3, unless } from "../api";
import { t } from "../texts";
import { announceChange } from "./changes";
import { type Asker, once } from "./listing";
import {
  type Condition,
  type Part,
  abortUpload,
  beginUpload,
  completeUpload,
  cutIntoParts,
  expectResult,
} from "./multipart";
import { inParallel } from "./parallel";
import type { FileVersion } from "./places";

export interface Metadata {
  /** By their names in lower case: content-type, cache-control and so on. */
  headers: Record<string, string>;
  /** By their names without x-amz-meta-. */
  user: Record<string, string>;
}

export interface Head {
  size: number;
  /** Without quotes. */
  etag: string;
  version?: string;
  metadata: Metadata;
  raw: Headers;
}

const LARGEST_PLAIN_COPY = 5_368_709_120;
const COPIED_PART_BYTES = 268_435_456;

const STORED = "x-hamster-"; // the console's door puts it before the headers that act in a browser
const STORED_HEADERS = [
  "content-type",
  "cache-control",
  "content-disposition",
  "content-encoding",
  "content-language",
  "expires",
];
const USER = "x-amz-meta-";
// A copy has these only if its request names them.
const NOT_COPIED = [
  "x-amz-server-side-encryption",
  "x-amz-server-side-encryption-aws-kms-key-id",
  "x-amz-server-side-encryption-bucket-key-enabled",
  "x-amz-storage-class",
  "x-amz-website-redirect-location",
];

/** `bytes` has a letter for each byte, as browsers give and take headers. */
function textOf(bytes: string): string {
  try {
    const array = Uint8Array.from(bytes, (letter) => letter.charCodeAt(0));
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(array);
  } catch {
    return bytes;
  }
}

function bytesOf(text: string): string {
  return Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");
}

/** Values beyond ASCII come as a word of RFC 2047. */
function userValueOf(header: string): string {
  const word = /^=\?[\w-]+\?B\?((?:[A-Z\d+/]{4})*(?:[A-Z\d+/]{2}==|[A-Z\d+/]{3}=)?)\?=$/i;
  const base64 = word.exec(header)?.[1];
  return base64 === undefined ? header : textOf(atob(base64));
}

export async function headObject(file: FileVersion, signal?: AbortSignal): Promise<Head> {
  const { bucket, key, version } = file;
  const query = { versionId: version };
  const { headers: raw } = await s3({ method: "HEAD", bucket, key, query, signal });
  const named = (start: string, decode: (value: string) => string) =>
    [...raw]
      .filter(([name]) => name.startsWith(start))
      .map(([name, value]) => [name.slice(start.length), decode(value)] as const);
  const stored = named(STORED, textOf).filter(([name]) => STORED_HEADERS.includes(name));
  return {
    size: Number(raw.get("content-length")),
    etag: etagOf(raw),
    version: raw.get("x-amz-version-id") ?? undefined,
    metadata: {
      headers: Object.fromEntries(stored),
      user: Object.fromEntries(named(USER, userValueOf)),
    },
    raw,
  };
}

/** A proxy that compresses makes it a weak one. */
export function etagOf(headers: Headers): string {
  return (headers.get("etag") ?? "").replace(/^W\/|"/g, "");
}

/** The answer to a HEAD has no message of its own. */
export async function headOfSource(asker: Asker, file: FileVersion): Promise<Head> {
  try {
    return await asker.persist(() => headObject(file, asker.signal));
  } catch (error) {
    if (hasCode(error, "Http400")) throw new Error(t.transfer.clientKey, { cause: error });
    if (hasCode(error, "Http404")) throw new Error(t.transfer.gone, { cause: error });
    throw error;
  }
}

function headersAmong({ raw }: Head, names: readonly string[]): Record<string, string> {
  return Object.fromEntries([...raw].filter(([name]) => names.includes(name)));
}

/** What the user has not changed is sent byte for byte as it came. */
function requestFor({ headers, user }: Metadata, { metadata: old, raw }: Head) {
  const stored = Object.entries(headers).map(([name, value]): [string, string] => [
    name,
    (value === old.headers[name] ? raw.get(STORED + name) : null) ?? bytesOf(value),
  ]);
  const own = Object.entries(user).map(([name, value]): [string, string] => [
    USER + name,
    (value === old.user[name] ? raw.get(USER + name) : null) ?? value,
  ]);
  return {
    headers: Object.fromEntries(stored.filter(([, value]) => value !== "")),
    query: Object.fromEntries(own),
  };
}

interface Copy {
  from: FileVersion;
  /** Of `from`. */
  head: Head;
  to: { bucket: string; key: string };
  condition: Condition;
  /** In place of that of the source. */
  metadata?: Metadata;
  headers?: Record<string, string>;
  /** Told how many more bytes of a large object are copied. */
  onProgress?: (bytes: number) => void;
}

function sourceHeaders({ from, head }: Copy): Record<string, string> {
  const version = from.version === undefined ? "" : `?versionId=${from.version}`;
  return {
    "x-amz-copy-source": `${from.bucket}/${encodeURIComponent(from.key)}${version}`,
    "x-amz-copy-source-if-match": head.etag,
  };
}

/** It always asks: a HEAD does not count the tags for who may not read them. */
async function tagsOf({ from: { bucket, key, version } }: Copy): Promise<string> {
  const query = { tagging: "", versionId: version };
  const tags = (await s3({ method: "GET", bucket, key, query })).xml.all("TagSet", "Tag");
  return tags
    .map((tag) => [tag.text("Key"), tag.text("Value")].map(encodeURIComponent).join("="))
    .join("&");
}

async function copyInParts(asker: Asker, copy: Copy, kept: Record<string, string>) {
  const { head, to } = copy;
  const { headers, query } = requestFor(copy.metadata ?? head.metadata, head);
  const tags = await asker.persist(() => tagsOf(copy));
  const begin = { query, headers: { ...headers, ...kept, ...(tags && { "x-amz-tagging": tags }) } };
  const upload = await asker.persist(() => beginUpload(to.bucket, to.key, begin));
  try {
    const parts = new Map<number, Part>();
    await inParallel(cutIntoParts(head.size, COPIED_PART_BYTES), async ({ number, start, end }) => {
      const request: S3Request = {
        method: "PUT",
        ...to,
        query: { uploadId: upload.uploadId, partNumber: number },
        headers: { ...sourceHeaders(copy), "x-amz-copy-source-range": `bytes=${start}-${end - 1}` },
        signal: asker.signal,
      };
      const result = await asker.persist(async () => (await s3(request)).xml);
      parts.set(number, { etag: result.text("ETag"), crc32: result.text("ChecksumCRC32") });
      copy.onProgress?.(end - start);
    });
    await asker.persist(() => completeUpload(upload, parts, head.size, copy.condition));
  } catch (error) {
    await abortUpload(upload).catch(() => undefined);
    throw error;
  }
}

/** Keeps metadata, tags, encryption and storage class. */
export async function copyObject(asker: Asker, copy: Copy): Promise<void> {
  const { head, metadata } = copy;
  const kept = { ...headersAmong(head, NOT_COPIED), ...copy.headers };
  if (head.size > LARGEST_PLAIN_COPY) return copyInParts(asker, copy, kept);
  const fresh = metadata && requestFor(metadata, head);
  const request: S3Request = {
    method: "PUT",
    ...copy.to,
    query: { ...fresh?.query, ...copy.condition, "x-amz-metadata-directive": fresh && "REPLACE" },
    headers: { ...fresh?.headers, ...kept, ...sourceHeaders(copy) },
  };
  await asker.persist(async () => expectResult(await s3(request), "CopyObjectResult"));
}

/** The headers that give a copy the same ACL. None if it is private, or may not be read. */
export async function grantsOf({
  bucket,
  key,
  version,
}: FileVersion): Promise<Record<string, string>> {
  const query = { acl: "", versionId: version };
  const acl = (await unless(s3({ method: "GET", bucket, key, query }), "AccessDenied"))?.xml;
  const grants = acl?.all("AccessControlList", "Grant") ?? [];
  if (grants.every((grant) => grant.text("Grantee", "ID") === acl?.text("Owner", "ID"))) return {};
  const headers: Record<string, string> = {};
  for (const grant of grants) {
    const name = `x-amz-grant-${grant.text("Permission").toLowerCase().replace("_", "-")}`;
    const id = grant.text("Grantee", "ID");
    const grantee = id ? `id="${id}"` : `uri="${grant.text("Grantee", "URI")}"`;
    headers[name] = [headers[name], grantee].filter(Boolean).join(",");
  }
  return headers;
}

function locksOf(head: Head): Record<string, string> {
  const until = "x-amz-object-lock-retain-until-date";
  const hold = "x-amz-object-lock-legal-hold";
  // By the server's clock: it refuses a date that has passed.
  const isRetained = Date.parse(head.raw.get(until) ?? "") > Date.parse(head.raw.get("date") ?? "");
  return headersAmong(head, [
    ...(isRetained ? [until, "x-amz-object-lock-mode"] : []),
    ...(head.raw.get(hold) === "ON" ? [hold] : []),
  ]);
}

/** Only if the file still has this ETag. The new version is locked as the old one is. */
export async function replaceMetadata(
  { bucket, key, etag }: { bucket: string; key: string; etag: string },
  metadata: Metadata,
): Promise<void> {
  const asker = once(new AbortController().signal);
  const file = { bucket, key };
  const head = await headOfSource(asker, file);
  if (head.etag !== etag) throw new Error(t.transfer.changed);
  const condition = { "If-Match": etag };
  try {
    const headers = locksOf(head);
    await copyObject(asker, { from: file, head, to: file, condition, metadata, headers });
  } catch (error) {
    throw hasCode(error, "PreconditionFailed") ? new Error(t.transfer.changed) : error;
  }
  announceChange(bucket, key);
}
