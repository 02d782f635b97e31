// What becomes of a file that is replaced or deleted depends on the versioning of its bucket.
import { call } from "../api";
import type { Folder } from "./places";

export type Versioning = "enabled" | "suspended" | "never" | "unknown";

/** "unknown" is for who may not read the setting. */
export async function versioningOf({ bucket, prefix }: Folder, signal?: AbortSignal) {
  const facts = await call("bucket", { bucket, prefix }, signal);
  const versioning = (facts.versioning ?? "unknown") as Versioning;
  return { versioning, mayUndelete: facts.may.list_versions && facts.may.delete_versions };
}
