// The fields about events, the audit log, webhooks and restores. See descriptions.h.
#pragma once

#include <string_view>

namespace hamster::admin {

inline constexpr std::string_view kAboutFeed = R"(
AuditRecord
  sequence: Its place in the feed.
  time: When it happened, by the clocks of the cluster.
  kind: What happened: one of the `kinds` of SearchAudit that is no group.
  cause: Why it happened: one of the values of `cause` in SearchAudit.
  operation: The name of the request.
  via: The API or entrance through which it came.
  user: Who asked, by the name of that time.
  user_id: It tells users apart who had the same name.
  access_key: The key that asked.
  client: The address of the client.
  proxy: The address of the trusted proxy in between.
  request_id: The id that the client was told.
  key: The key of the object.
  bucket_id: A bucket that is made again has another id.
  size: The size of the version in bytes.
  etag: The ETag of the version.
  retention: The mode of its retention: after the change, or before it went.
  retain_until: When this retention ends.
  legal_hold: Its legal hold: after the change, or before it went.
  made: When the version was made, if an earlier change or another store made it.
  replaced: The version `null`, made at this time, has gone for this one.
  bypassed_governance: The change got past a lock in governance mode.
  restored_version_id: The version that a restore has brought back.
  subject: Which setting, user, key, policy, node or lifecycle rule it is about.
  value: What the subject is now.
  is_removed: The subject has gone.
  details: What was asked for, without secrets: JSON inside a string.
  error: Why a request was refused.
  count: The keys that a restore has changed.
  origin_version: The id that clients see, if it is not `version_id`.
  chain: A hash of this record and all before it.
FeedExtent
  records: How many records the feed holds.
  first_sequence: That of the oldest record. 0: the feed is empty.
  last_sequence: That of the newest record. 0: the feed is empty.
  oldest: The time of the oldest record.
  has_dropped: There were older records.
  bytes: The size of the records.
  max_bytes: The setting `feed-size`.
  max_age_seconds: The setting `feed-age`.
EventsRequest AuditRequest Events AuditPage
  bucket: Only records of this bucket. Empty: all.
  limit: The most records in the answer, which never has more than 1000.
  bucket_exists: Whether the bucket of the request exists now.
EventsRequest
  from: The first sequence that is wanted: the `next` of the last answer. 0: the oldest record.
  from_now: Only what happens after this request, in place of `from`.
  wait_seconds: How long to wait if there is no record yet. The node waits 20 at most.
  report_breaks: Answer a break with the field `break`, not with status 409.
Events
  records: The records, the oldest first.
  next: The `from` of the next request.
  more: There are further records already.
  break: Why you cannot simply go on. There are no records then, and `next` is behind the break.
FeedBreak
  reason [gap|recovered|ahead|unreadable]: What has happened.
  missed: How many records you do not get.
  undone_from: After a recovery: the changes from this sequence on were undone.
  message: The reason and what to do, for people.
AuditRequest
  user: Only what this user or role did.
  access_key: Only what this access key did.
  key: Only records of the object with this key.
  prefix: Only records of objects whose keys begin so.
  version_id: Only records of this version.
  kinds: Only these kinds, or groups of kinds. None: all.
  subject: Only records about this setting, user, key, policy or node.
  cause: Only records with this cause. Empty: all.
  operation: Only requests with this name.
  since: From this moment on: a date, a time, or how long ago, such as `2h`.
  until: Before this moment. A day without a time counts as a whole.
  before: The `next` of the last answer.
  sentences: Also answer each record as a sentence.
  csv: Also answer the records as CSV.
AuditPage
  records: The records, the newest first.
  next: Send it as `before` for the next page, even if this one is empty. Null: the end.
  reached: With `next`: the time back to which it has looked.
  unreadable: Damaged records that it has passed.
  since: The request's `since` as a time. Send this for the next page.
  until: The request's `until` as a time. Send this for the next page.
  feed: What the feed holds.
  recoveries: The times of recoveries. Records just before them may be missing.
  sentences: One sentence for each record, in pieces.
  csv: The records as CSV, with a head unless the request has `before`.
AuditReadsRequest AuditReads
  do: Switch the recording on or off, or only see how it is.
  on: The bucket asks for a record of each read.
  has_export: There is an audit export. Without one, nothing is recorded.
AuditExportRequest AuditExportState
  bucket: The locked bucket that gets the files.
  prefix: The folder of the files.
  retain: How long a file is locked, such as `90d` or `7y`. Empty: the default of the bucket.
  mode [|COMPLIANCE|GOVERNANCE]: The mode that goes with `retain`; COMPLIANCE unless it is given.
  url: The store that has the bucket. Empty: this cluster.
  secret_access_key: Its secret. Empty keeps the old one, if `url` and `access_key_id` stay.
  keep_ca: Without `ca`, the stored one stays.
AuditExportState
  on: The export is running. If not, the other fields name its last destination.
  public_key: The key with which the files can be verified.
  exported_to: The sequence of the last record that has arrived.
  exported_at: When that record arrived.
  waiting: Records that are not exported yet.
  waiting_since: The time of the oldest of them.
  lost: Records that left the feed while they waited.
  error: Why the export fails. Empty: it works.
  failing_since: Since when it fails.
  stream_error: Why the records of the node that was asked do not arrive.
  locked_for: After a change: the lock of the test file, such as `COMPLIANCE 7y`.
  warnings: After a change: what you should know about the destination.
TargetStatus SkippedEvents
  name: The name of the webhook. The audit export has its name in parentheses.
  url: Its address, without what may be secret.
  waiting: Events or records that have not arrived yet.
  oldest_seconds: How long the first of them has waited.
  feed_percent: The part of the feed's size from that one on. At 100 it is lost.
  last_arrived: When the last one arrived.
  error: Why the next one does not arrive. Empty: it does.
  failing_seconds: How long it has been failing.
  skipped: Events that were given up.
  lost: Those that left the feed while they waited.
  seconds_since_loss: How long ago the last one was lost.
WebhookRequest
  url: Where events go. A new webhook needs it.
  token: For the header Authorization. Empty takes it away. Give it again for another server.
  signing_secret: `whsec_` and base64, to sign events with. Empty takes it away.
  make_signing_secret: Make a new signing secret, and answer it.
  arn: It marks a listing that is sent back: its shortened `url` then keeps the whole one.
WebhookList WebhookInfo WebhookRequest WebhookName WebhookRemoval SavedWebhook SkipRequest
  webhooks: All webhooks.
  name: The name of the webhook.
  arn: How the rules of a bucket name it.
  dialect [aws|minio]: The form of its events. A new webhook has `aws`.
  has_token: It sends the header Authorization.
  is_signed: Its events are signed.
  created: When it was added.
  delivered: Events that have arrived.
  oldest_sequence: The sequence of the first event that waits.
  buckets: The buckets whose rules name it.
  signing_secret: The secret that was just made. It cannot be read again.
  stale_buckets: After a change of the dialect: the buckets whose rules should be put again.
  force: Remove it although buckets name it, or events wait.
  event: The sequence of the one event to give up.
  all: Give up all events that wait, in place of `event`.
WebhookTest
  ok: The receiver has taken the test event.
  node: The node that has sent it.
  node_leads: That node is the leader, from which real events come.
  status: The HTTP status of the answer. 0: none came.
  body: The beginning of the receiver's answer.
  error: Why the test failed.
  took_ms: How long it took.
RestorePreviewRequest BeginRestoreRequest
  to: The moment: a date, a time, or how long ago, such as `2h`. After a preview, send its `to`.
  so_far: The sum of the pages before. With it, the last page has a `report`.
RestoreRequest
  id: Only the restore with this id. Empty: the running or last one.
RestorePreviewRequest BeginRestoreRequest RestorePreview RestoreJob RunningRestore
  to: The moment to which it goes back, in UTC.
  prefix: Only keys that begin so. Empty: the whole bucket.
  asked: `to` as it was typed. It is only shown.
  expected_keys: All keys that the preview has counted, to show progress. 0: not known.
  counts: The keys, by what happens to them.
  unknown_before: The feed does not tell what was removed for good before this time. Null: it
    reaches back far enough.
RunningRestore
  keys: The keys that it has passed so far.
RestorePreview
  seconds_ago: How long ago `to` is.
  keys: The keys of this page that are not as they were.
  expiring: Restored keys that a lifecycle rule will delete within a day.
  locked_before: Restored keys whose old version is locked. The new one does not get that lock.
  expires_old_versions: A lifecycle rule does, so the time to undo the restore is limited.
  locks_new_versions: The bucket has a default retention.
  has_quota: The bucket or its owner has a quota. A restore may exceed it.
  report: All pages in words. The last page has it, if it is the only one or you sent `so_far`.
RestoreCounts
  restored: Keys that get their old version back, as a new one.
  restored_bytes: The size of these versions. They count as usage, but take no space.
  deleted: Keys that did not exist then, and get a delete marker.
  unchanged: Keys that are as they were already.
  removed: Keys whose version of that time was removed for good. They are left out.
  lost: Keys whose version of that time cannot be read. They are left out.
  written: Keys that were changed after the restore began. They are left out.
RestoreKey
  outcome [restored|deleted|removed|lost|written]: Under which of the counts it falls.
  removed_at: When its version of that time was removed.
  removed_by_user: The user who removed it.
  removed_by_rule: The lifecycle rule that removed it.
RestoreJob
  id: The id of the restore.
  state [running|done|stopped|suspended]: `suspended` means that it ended because versioning was
    suspended.
  user: Who began it.
  began: When it began. A restore to this time undoes it.
  ended: When it ended.
  left_out: The first ten keys that were left out.
  exact: It is done, no key is left out, and nothing is unknown.
LastRestore RestoreReport
  restore: The restore that is running, or else the last one. Null: there has been none.
  report: The restore in words.
  headline: How it stands, as a sentence in pieces. Empty for a preview.
  warnings: Sentences about what is not as it was.
  notes: Sentences about what else you should know.
)";

}  // namespace hamster::admin
