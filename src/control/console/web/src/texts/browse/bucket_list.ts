// The list of buckets, and the first steps.
import { count } from "../grammar";

export const bucketList = {
  // The list of buckets.
  andMore: (more: number) => `and ${more} more`,
  buckets: "Buckets",
  bucketsFailed: "The buckets could not be listed",
  created: "Created",
  filterBuckets: "Filter buckets",
  isPublic: "Has public access",
  lastWrite: "Last write",
  moreBuckets: (shown: number) => `${count(shown, "bucket", "buckets")} so far. There may be more.`,
  newBucket: "New bucket",
  noBucketMatches: (filter: string) => `No bucket has “${filter}” in its name`,
  noBuckets: "There are no buckets yet",
  noBucketsForYou: "No bucket is open to you yet",
  noBucketsForYouHint:
    "If you were told the name of a bucket or a path, use “Open by name”. If not, ask an administrator for access, and give them this name:",
  noBucketsHint: "You may not create one. An administrator can.",
  notListable: "You may not list its files",
  objectLock: "Object lock",
  settingsOf: (bucket: string) => `Settings of ${bucket}`,
  suspended: "Versioning suspended",
  versioned: "Versioned",
  yourName: "Your name",

  // The first steps.
  connectTool: "Connect a tool",
  firstSteps: "Welcome to Hamster",
  firstStepsHint: "Nothing is stored here yet. Three steps get you started.",
  makeKey: "Make a key",
  stepBucket: "Make a bucket",
  stepBucketHint: "A bucket holds files, and has its own settings and access.",
  stepDone: " (done)",
  stepKey: "Give an application a key",
  stepKeyHint: "Each application gets a key of its own that opens only one bucket.",
  stepUpload: "Put files in it",
  stepUploadHint: "Upload them here, or use an S3 tool such as aws, rclone or restic.",
  uploadFiles: "Upload files",
  writeOverdue: "Write overdue",
};
