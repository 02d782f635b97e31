// The settings of a bucket as S3 stores them. One that is not set is undefined; a policy is empty.
import { type Xml, s3, unless, xml } from "../api";

/** The parameter of each setting, and S3's error for "not set". */
const NOT_SET = {
  acl: "",
  cors: "NoSuchCORSConfiguration",
  encryption: "ServerSideEncryptionConfigurationNotFoundError",
  lifecycle: "NoSuchLifecycleConfiguration",
  notification: "",
  "object-lock": "ObjectLockConfigurationNotFoundError",
  ownershipControls: "OwnershipControlsNotFoundError",
  policy: "NoSuchBucketPolicy",
  publicAccessBlock: "NoSuchPublicAccessBlockConfiguration",
  replication: "ReplicationConfigurationNotFoundError",
  tagging: "NoSuchTagSet",
  versioning: "",
};
export type Part = keyof typeof NOT_SET;

export function fetchPart(bucket: string, part: Part, signal?: AbortSignal) {
  return unless(s3({ method: "GET", bucket, query: { [part]: "" }, signal }), NOT_SET[part]);
}

export async function readPart(bucket: string, part: Part, signal?: AbortSignal) {
  return (await fetchPart(bucket, part, signal))?.xml;
}

/** Without a body, it removes the setting. */
export async function writePart(
  bucket: string,
  part: Part,
  body: Xml | string | undefined,
  headers?: Record<string, string>,
): Promise<void> {
  const request = body
    ? ({ method: "PUT", body, headers } as const)
    : ({ method: "DELETE" } as const);
  await s3({ ...request, bucket, query: { [part]: "" } });
}

export async function readPolicy(bucket: string, signal?: AbortSignal): Promise<string> {
  return (await fetchPart(bucket, "policy", signal))?.text ?? "";
}

export function setVersioning(bucket: string, status: "Enabled" | "Suspended"): Promise<void> {
  return writePart(bucket, "versioning", xml("VersioningConfiguration", [xml("Status", status)]));
}

export const BLOCKS = [
  "BlockPublicPolicy",
  "RestrictPublicBuckets",
  "BlockPublicAcls",
  "IgnorePublicAcls",
] as const;
export type Block = Record<(typeof BLOCKS)[number], boolean>;

/** The bucket's own block of public access; the cluster may block more. */
export async function readBlock(bucket: string, signal?: AbortSignal): Promise<Block> {
  const stored = await readPart(bucket, "publicAccessBlock", signal);
  return Object.fromEntries(BLOCKS.map((name) => [name, stored?.flag(name) ?? false])) as Block;
}

export function writeBlock(bucket: string, block: Block): Promise<void> {
  const flags = BLOCKS.map((name) => xml(name, block[name]));
  return writePart(bucket, "publicAccessBlock", xml("PublicAccessBlockConfiguration", flags));
}
