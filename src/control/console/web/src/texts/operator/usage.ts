// Usage and quotas.
import { count } from "../grammar";

export const usage = {
  bucket: "Bucket",
  bucketCount: (n: number) => count(n, "bucket", "buckets"),
  byBucket: "By bucket",
  byOwner: "By owner",
  byteRate: "Bytes a second",
  clearQuota: "Remove quota",
  firstRows: (n: number) => `Only the first ${count(n, "row is", "rows are")} shown.`,
  lockedBytes: (size: string) => `${size} locked`,
  markerCount: (n: number) => count(n, "delete marker", "delete markers"),
  noBuckets: "There are no buckets",
  noQuota: "None",
  objectCount: (n: number) => count(n, "object", "objects"),
  objects: "Objects",
  objectsHint: "Old versions count; delete markers do not.",
  onlyOwner: (owner: string) => `Only of ${owner}`,
  overQuota:
    "It holds more than that already. Nothing is deleted; writes that add more are refused.",
  owner: "Owner",
  quota: "Quota",
  quotaCleared: (name: string) => `${name} has no quota now.`,
  quotaHint: "A write beyond a limit is refused. An empty field is no limit.",
  quotaOf: (name: string) => `Quota of ${name}`,
  quotaSaved: (name: string) => `The quota of ${name} is saved.`,
  rateHint: "It holds on each node by itself.",
  requestRate: "Requests a second",
  requestsASecond: (n: number) => `${count(n, "request", "requests")}/s`,
  save: "Save",
  showMore: "Show more",
  size: "Size",
  sizeHint: "All versions and unfinished uploads count.",
  uploadCount: (n: number) => count(n, "unfinished upload", "unfinished uploads"),
  usage: "Usage",
  usageBy: "Show usage",
  usageCounting:
    "What was stored before the upgrade is still being counted. Rows with * are not complete: locked bytes are missing, delete markers count as versions, and an owner may lack buckets.",
  usageFailed: "Usage could not be listed",
  usageHint: "Sizes are counted as clients sent them, with all versions. Parity comes on top.",
  usageWaits:
    "Owners, delete markers and locked bytes are counted once all nodes are upgraded. Until then, rows with * show no locked bytes, and delete markers as versions.",
  user: "User",
  userQuota: "Set a user’s quota",
  userQuotaHint:
    "Size and objects count all buckets that the user owns, whoever writes to them. An empty field is no limit.",
  versionCount: (n: number) => count(n, "version", "versions"),
};
