// The fields about usage, quotas, locks, losses and encryption. See descriptions.h.
#pragma once

#include <string_view>

namespace hamster::admin {

inline constexpr std::string_view kAboutData = R"(
CompressionQuery CompressionRequest CompressionState
  bucket: The bucket. Without this field: the cluster.
CompressionRequest
  mode: `on` leaves encrypted objects out. With `default`, a bucket follows the cluster.
CompressionState
  mode [off|on|also-encrypted]: What holds for new objects.
  follows_cluster: The bucket has no choice of its own.
  cluster_mode [off|on|also-encrypted]: What holds for buckets without a choice of their own.
  encrypts: New objects are encrypted here, so `on` compresses none.
BucketPageRequest
  bucket: Only this bucket.
BucketPage
  buckets: In the order of their names.
  endpoint: Where applications reach S3: `-public-url`, or else a guess. Empty: the asked node
    serves no S3.
  region: The region that answers name.
BucketInfo
  name: The name of the bucket.
  owner: The user who owns it, or `root`.
  created: When it was made.
  versioning: Whether it keeps older versions.
  object_lock: Its versions can be locked.
  objects: The current objects.
  versions: All versions, with delete markers.
  bytes: The size of all versions, and of uploads in progress.
  settings: The settings that it has, such as `policy` and `lifecycle`.
NewBucketRequest
  owner: The user who gets it. Not given: root.
  versioning: It keeps older versions. Not given: only at a first site, which copies no other
    buckets.
  object_lock: Its versions can be locked. That turns versioning on.
  dry_run: Change nothing, but refuse what would be refused.
PublishRequest
  do: Publish the bucket, take that back, or only see how it is.
  dry_run: Change nothing, and answer how it would be.
  index: The page of each folder. Not given: it stays, or is `index.html`.
  error_document: The key of the page for what is missing. Empty: none. Not given: it stays.
  single_page: The index is also the error document. Not given: it stays.
Publication
  website: The bucket has the settings of a website.
  public: The statement that lets everybody read all objects is in force. `notes` tell of other
    public access.
  index: The page of each folder.
  error_document: The key of the page for what is missing. Empty: none.
  single_page: The index is also the error document.
  rules: The number of routing rules.
  redirect_to: Where all requests are sent. Empty: they are not.
  urls: Where the asked node serves the website. A proxy may have other addresses.
  changes: One sentence for each change. Empty: there is nothing to do.
  notes: Warnings, as sentences.
UsageRequest
  bucket: Only this bucket. Not with `owner`, and not for the list of owners.
  owner: Only this owner, or its buckets.
UsagePage
  state [waiting|counting|counted]: How far the data from before level 8 is counted.
  rows: One row for each bucket or owner.
  compressed: Of the whole cluster, on the first page of all buckets. Absent while the node counts.
CompressedUsage
  bodies: The objects and parts that are stored compressed. Copies that share one count once.
  plain_bytes: Their size, as clients see it.
  stored_bytes: What is stored of them, without parity.
  saved_bytes: The difference.
UsageRow
  name: The name of the bucket or owner.
  owner: The owner of this bucket.
  buckets: How many buckets this owner has.
  objects: The current objects.
  versions: All versions, without delete markers.
  delete_markers: The number of delete markers.
  uploads: Multipart uploads that are not completed.
  bytes: The size of what it holds, without parity.
  locked_bytes: The size of the versions with a lock.
  counted: False: older data is still being counted, so the numbers are not exact.
  quota: Its limits. Null: it has none.
QuotaLimits
  bytes: The most bytes. Null: no limit; in a request, no change.
  objects: The most versions, without delete markers. Null: no limit; in a request, no change.
  requests_per_second: The highest rate of requests. Null: no limit; in a request, no change.
  bytes_per_second: The highest rate of bytes. Null: no limit; in a request, no change.
QuotaHolder QuotaInfo QuotaChange QuotaPage NearlyFullQuota
  of [bucket|user]: What has the quota.
  name: The name of the bucket or user.
  used_bytes: The bytes that count against the quota.
  used_objects: The versions that count against the quota.
  remove: The limits to take away.
  quotas: The quotas of this page.
  resource [bytes|objects]: Which limit is nearly reached.
  used: How much of it is used.
  limit: How much is allowed.
LockedVersion UnsafeObject VersionName OnlyHereVersion UnreplicatedVersion RestoreKey
  key: The key of the object.
  latest: It is the current version of its key.
  size: The size of the version in bytes.
  modified: When the version was written.
LockedVersion
  locked: It is locked now.
  mode [|GOVERNANCE|COMPLIANCE]: The mode of its retention. Empty: it has none.
  retain_until: When its retention ends.
  retention_since: When its retention was set.
  legal_hold: It has a legal hold.
  legal_hold_since: When its legal hold was set.
  dated_ahead: Its retention was set at a date that has not come yet, so a clock was wrong.
RetentionPage BucketHold
  versions: Versions that have or had a retention or a legal hold.
  bypasses: Who has bypassed governance mode. Only on the last page.
  default_cut_to: The `max-retention`, if it cuts the default of the bucket. Only on the last page.
  held: No version can be deleted, because the metadata went back.
  rollbacks: The times that the metadata went back.
Bypass
  user: Who has bypassed governance mode.
  times: How often.
  first: When it first happened.
  last: When it last happened.
  last_key: The key of the last such request.
  last_version_id: The version of the last such request.
  last_action [deleted the version|changed the retention]: What that request did.
Rollback
  time: When the metadata went back.
  to: The time that it went back to.
  node: The node on which that was done.
  source [backup|checkpoint|store]: Where the older metadata came from.
  holds: The bucket is held because of it.
  released: When the bucket was released.
ReleaseRequest
  rollbacks: How many rollbacks GetBucketHold has shown to you.
DatesReset
  seconds_back: How far dates were set back.
  seconds_ahead: How far they are still ahead of the clocks.
  lock_buckets: The buckets with object lock. Their retention reports mark what is dated ahead.
TimeRequest
  time: The time to accept, as the status shows it.
VersionCursor ObjectCursor
  key: The key at which the page ended. Send it back unchanged.
  version: The version at which the page ended. Send it back unchanged.
UnsafeRequest UnsafePage UnsafeObject
  at_risk: List the versions that are at risk.
  lost: List the versions that cannot be read.
  objects: The versions of this page.
  state [at-risk|unavailable|no-key|lost]: What is wrong with the version.
UnsafeObject AcceptedLoss
  accepted: When the operator accepted the loss.
LossesRequest
  bucket: Only this bucket. Without it: all.
LossPage LossRecord
  losses: The records of this page.
  action [put back|loss accepted]: What was done about the lost version.
  time: When that was done.
  parts: How many of its parts it concerned.
  bytes: The size of these parts.
PutBackRequest PutBackStep PieceRequest
  size: The size of the copy in bytes.
  sse_c_key: The customer's key of the version, in base64.
  session: The number that BeginPutBack gives to this attempt.
  offset: Where in the copy the piece begins.
  length: The size of the piece that the node wants next. It may be 0.
  done: The version is back.
  checked: The whole copy matches, and is being stored.
  parts: The parts that are back so far.
  bytes: The bytes that are back so far.
EncryptionRequest Encryption
  do: `on` and `off` are for new objects. `existing` also encrypts older ones; `look` and `stop` are
    for that work.
  on: All new objects are encrypted.
  running: Older objects are being encrypted. Absent after `on` and `off`.
MasterKeyInfo MasterKeyList MasterKeyRequest RotateKeyRequest
  name: The name of the master key. That of the cluster is empty.
  keys: All master keys.
  lost: Go on without the versions of the key that do not open.
  created: When it was made.
  version: Its newest version.
  disabled: It may not be used.
  objects: The stored bodies that it encrypts. Each part of an upload is one; a copy adds none.
  waiting: Those that are still sealed under an older version.
  rotating: It is being replaced.
  kept_by: What protects it: `cluster.secret`, or a key outside the cluster.
  needs_old_master_key: A version of it opens only with the former outside key.
  locked: Why some node cannot open `locked_version`. Empty: all can.
  locked_version: The newest version that some node cannot open. 0: none.
  locked_objects: The stored bodies that need such a version.
)";

}  // namespace hamster::admin
