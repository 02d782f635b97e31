// What becomes of a file that is replaced or deleted depends on the versioning of its bucket. Where
// that is suspended, each write and each delete destroys the version "null", also an old one.
import { type CallAnswer, call, isDenied } from "../api";
import { type Asker, versionsBelow } from "./listing";
import { type Folder, isFolderKey } from "./places";

export type Versioning = "enabled" | "suspended" | "never" | "unknown";

export function mayUndelete({ may, versioning }: CallAnswer<"bucket">): boolean {
  if (!may.list_versions) return false;
  return versioning === "suspended" ? may.delete_versions : may.read_versions && may.write;
}

/** "unknown" is for who may not read the setting. */
export async function versioningOf({ bucket, prefix }: Folder, signal?: AbortSignal) {
  const facts = await call("bucket", { bucket, prefix }, signal);
  const versioning = (facts.versioning ?? "unknown") as Versioning;
  const { may } = facts;
  return { versioning, may, mayUndelete: mayUndelete(facts) };
}

export type VersioningFacts = Awaited<ReturnType<typeof versioningOf>>;

/** Whether a write may destroy a version, although no file is in its way. */
export async function endangersDeleted(
  asker: Asker,
  { versioning, may }: VersioningFacts,
  bucket: string,
  key: string,
): Promise<boolean> {
  if (versioning === "enabled" || versioning === "never") return false;
  const withoutList = versioning === "suspended" && !isFolderKey(key);
  if (!may.list_versions) return withoutList;
  try {
    for await (const entry of versionsBelow(asker, bucket, key, 20)) {
      if (entry.key !== key || (entry.isLatest && !entry.isMarker)) break;
      if (entry.version === "null") return !entry.isMarker && !(isFolderKey(key) && !entry.size);
    }
    return false;
  } catch (error) {
    if (isDenied(error)) return withoutList;
    throw error;
  }
}
