// S3's uploads in parts, as uploads of files and copies of large objects use them.
import { type S3Answer, type S3Request, s3, unless, xml } from "../api";
import { notUnderstood } from "../api/http";
import type { Asker } from "./listing";

export interface Upload {
  bucket: string;
  key: string;
  uploadId: string;
  /** Of its checksums, if that is not CRC32. */
  algorithm?: string;
}

export interface Part {
  etag: string;
  /** By the algorithm of its upload. */
  checksum: string;
}

/**
 * Conditions go into the query. As headers they would make the browser add `Cache-Control:
 * no-cache`, which would be stored with the object.
 */
export type Condition = { "If-None-Match"?: "*"; "If-Match"?: string };

export const IF_ABSENT: Condition = { "If-None-Match": "*" };

const MOST_PARTS = 10_000;
const MIB = 1024 * 1024;
const ABORT_LIMIT_MS = 15_000;

/** Status 200 alone proves nothing: long work sends it first, and a proxy may cut off the rest. */
export function expectResult(answer: S3Answer, name: string): void {
  if (answer.xml.name !== name) throw notUnderstood();
}

/** The bytes of each part. Parts are larger than `least` only if there would be too many. */
export function cutIntoParts(size: number, least: number) {
  const partSize = Math.max(least, Math.ceil(size / MOST_PARTS / MIB) * MIB);
  return Array.from({ length: Math.ceil(size / partSize) }, (_, at) => ({
    number: at + 1,
    start: at * partSize,
    end: Math.min(size, (at + 1) * partSize),
  }));
}

export async function beginUpload(
  bucket: string,
  key: string,
  { query, headers }: Pick<S3Request, "query" | "headers">,
): Promise<Upload> {
  const algorithm = headers?.["x-amz-checksum-algorithm"];
  const usual = { "x-amz-checksum-algorithm": "CRC32", "x-amz-checksum-type": "FULL_OBJECT" };
  const answer = await s3({
    method: "POST",
    bucket,
    key,
    query: { ...query, uploads: "" },
    headers: algorithm ? headers : { ...headers, ...usual },
  });
  expectResult(answer, "InitiateMultipartUploadResult");
  return { bucket, key, uploadId: answer.xml.text("UploadId"), algorithm };
}

export function checksumElementOf({ algorithm = "CRC32" }: Upload): string {
  return `Checksum${algorithm}`;
}

/** By their numbers. */
export async function partsOf(asker: Asker, { bucket, key, uploadId }: Upload) {
  const parts = new Map<number, Part & { size: number }>();
  for (let after = 0; ;) {
    const query = { uploadId, "part-number-marker": after };
    const { xml: page } = await asker.persist(() => s3({ method: "GET", bucket, key, query }));
    for (const part of page.all("Part")) {
      after = part.number("PartNumber") ?? 0;
      const size = part.number("Size") ?? 0;
      parts.set(after, { etag: part.text("ETag"), checksum: part.text("ChecksumCRC32"), size });
    }
    if (!page.flag("IsTruncated")) return parts;
  }
}

/** The server refuses unless it has exactly these parts, and they add up to `size`. */
export async function completeUpload(
  upload: Upload,
  parts: ReadonlyMap<number, Part>,
  size: number,
  condition: Condition,
): Promise<S3Answer> {
  const { bucket, key, uploadId } = upload;
  const list = [...parts]
    .sort(([one], [other]) => one - other)
    .map(([number, { etag, checksum }]) =>
      xml("Part", [
        xml("PartNumber", number),
        xml("ETag", etag),
        xml(checksumElementOf(upload), checksum),
      ]),
    );
  const answer = await s3({
    method: "POST",
    bucket,
    key,
    query: { uploadId, ...condition, "x-amz-mp-object-size": size },
    body: xml("CompleteMultipartUpload", list),
  });
  expectResult(answer, "CompleteMultipartUploadResult");
  return answer;
}

export async function abortUpload({ bucket, key, uploadId }: Upload): Promise<void> {
  const signal = AbortSignal.timeout(ABORT_LIMIT_MS);
  const request = s3({ method: "DELETE", bucket, key, query: { uploadId }, signal });
  await unless(request, "NoSuchUpload", "NoSuchBucket");
}
