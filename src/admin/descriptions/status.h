// The fields about the status, jobs, metrics and the report. See descriptions.h.
#pragma once

#include <string_view>

namespace hamster::admin {

inline constexpr std::string_view kAboutStatus = R"(
Alarm
  name: The kind of alarm, as the manual lists it.
  severity [critical|warning|info]: Whether to act now, soon, or not at all.
  subject: The node, bucket, user or target that it is about. Empty: the cluster.
  text: What is wrong.
  meaning: What it means for the data and for clients.
  action: What to do.
  manual: The path and anchor of its place in the manual.
Assessment
  verdict [ok|warning|critical|unknown]: What all alarms together say.
  summary: The verdict as one sentence.
  not_known: Why there may be more alarms than these. Empty: there are no more.
  alarms: The alarms, the worst first.
Status
  cluster: The members and the layout, as the leader sees them.
NodeStatus MemberStatus NodeReport
  node: The name of the node.
  version: The release that the node runs.
  uptime_seconds: How long the node has been running.
  disk_free_bytes: The free space on the node's disk.
  disk_total_bytes: The size of the node's disk.
  full: The node refuses writes for lack of space.
  corrupt_slices: Slices that the node has found damaged.
  s3: The address at which the node serves S3.
NodeStatus
  cluster_id: The id of the cluster, in hex.
  level: The level of the cluster, as this node knows it.
  state [starting|serving|draining]: Whether the process starts, serves, or is about to stop.
  ready: Clients get answers at this node.
  not_ready: Why clients get no answers here. Empty: they do.
  buckets: The number of buckets in the cluster.
  objects: The number of objects in the cluster.
  object_bytes: The size of what the buckets hold.
  stored_bytes: The size of the shards that are in use on this node.
  disk_bytes: The space that this node's segments take.
  garbage_blobs: Blobs that wait to be collected, by the last count.
  garbage_bytes: The size of the blobs that wait to be collected.
  scrub_damaged_shards: Damaged shards that scrubs have found since the start.
  repair_damaged_shards: Damaged shards that repair has not looked at yet.
  shards_beyond_repair: Shards of this node that cannot be restored.
  contradictions: Changes that were refused because rows of the metadata do not fit each other.
  recovered_to: The time that a recovery went back to, while unknown shards are still kept.
  time: The time now, by the clocks of the cluster.
  encrypts_all: All new objects are encrypted.
  dates_seconds_ahead: How far the dates of new objects are ahead of the clocks.
  lock_seconds_behind: Time that has passed by the clocks, but does not count for locks.
  restores: The restores that are running.
  held_buckets: The buckets that wait for `hamster retention release`.
  nearly_full_quotas: The fullest of the quotas that are nearly used up.
  metadata_backup: The newest backup of the metadata. Null: none is known.
  feed: What the feed holds. Null: the level of the cluster has no feed.
  admin: The admin address of this node.
  site: Both sites. Null: this cluster is not paired.
  copy: Null, unless this node runs from a copy of a data directory.
  second_senders: Receivers of replicas that have met two senders with one cluster id.
  second_histories: Metadata that members have found beside the metadata in use.
  targets: How far the webhooks and the audit export are.
  links: The links of replication, the worst first. At most 100.
  running_import: The import that is running. Null: none is.
NodeStatus RepairStatus
  scrub_passes: Scrubs that the node has finished since its start.
  scrub_percent: How far the current scrub is.
  disks_since_scrub: Disks that came into use after the last scrub ended. It may not have read them.
  scrub_damaged_files: Damaged files of the metadata that scrubs have found since the start.
  scrub_failure: Why the last scrub of the metadata has not left it intact. Empty if it has.
Scrub
  scrub_passes: What the status will say when this scrub is over.
Contradictions
  count: How many changes were refused.
  recent: It raises an alarm. With a count of 0, the metadata cannot be read.
  last: When it last happened.
  detail: What did not fit.
HeldBuckets WebhookBuckets LongerDefaults
  count: How many such buckets there are.
  first: The names of the first of them.
  buckets: The names of the first 100 of them.
CopyStatus
  isolated: The node was started with `-isolated`.
  held_back: What it would send or delete if it were the real store, for people.
SecondSender
  is_this_store: This store is the sender that was refused. False: it is the receiver.
  peer: The receiver, or the id of the sending cluster.
HistoryNotice HistoryReport
  node: The node that has found it.
  path: Where it lies on that node.
  summary: What it has of its own, for people. Empty: it is being compared.
ResolveRequest
  do: `look` only answers. The others begin work: poll with `look` until `working` is false.
  path: Only the history at this path. Empty: all of this node.
HistoryAnswer
  working: The node is comparing, restoring or discarding.
  histories: Those of this node, with those that were settled since its start.
  elsewhere: Those of other nodes.
HistoryReport
  state: comparing, differs, unreadable, missing, needs_restart, restored or discarded.
  version_count: How many versions and locks only this history has, or had before the restore.
  failed_count: How many of them could not be restored.
  change_count: How many other changes it has, such as deletes. A restore does not repeat them.
  versions: The first 1,000 of the versions, and the first 1,000 that have failed.
  changes: The first 1,000 changes of objects, and the first 1,000 other changes.
HistoryVersion
  bucket: The bucket that has it in the second history.
  key: The key of the object.
  version_id: Its id. Empty: the null version.
  kind: object, marker, or lock if only its retention or legal hold is missing.
  size: Its length in bytes.
  to_bucket: The bucket that a restore puts it into.
  error: Why it could not be restored.
ConfirmedMove
  was_copy: The store counted as a copy until now.
  not_told: The members that could not be told, each with the reason.
TraceRequest
  user: Only requests of this user or role, of `root` or of `anonymous`.
  bucket: Only requests to this bucket, also as the source of a copy.
  status: Only `errors`, a status such as 403, or a class such as 5xx.
  slower_than_ms: Only requests that take at least this long.
  cursor: That of the answer before. Empty: begin to watch.
TraceNews
  requests: Those that have ended since the call before, the oldest first.
  dropped: How many fitted the filter, but came too fast.
  watched: The nodes that have answered.
  interrupted: The nodes that kept nothing for a while: they restarted, or were not asked in time.
  not_known: A sentence for each node whose requests are missing.
  notes: A sentence for each name in the filter that the node does not know.
  cursor: For the next call, within 15 seconds, to any node.
TracedRequest
  time: When it ended.
  node: The node that served it.
  request_id: As the client was told it.
  client: The address of the client.
  via: By the address of S3, in the console, signed to the admin API, or to a website.
  user: Who sent it, also behind a role. Empty: not known.
  role: The role that was assumed.
  access_key: Its access key, if there is such a key.
  is_verified: False if it only named a key of this user, and was refused before it counted.
  operation: What was asked. DeleteObjects.Key is one key that DeleteObjects has refused.
  bucket: The bucket that it named.
  key: The key of the object, or the prefix of a listing.
  version_id: The version that it named.
  source: Of a copy: BUCKET/KEY.
  target: What a request to IAM or STS was about.
  status: The HTTP status of the answer.
  error: The code of the error. Empty for errors of admin operations.
  duration_us: How long it took.
  received_bytes: The bytes of its body that were read.
  sent_bytes: The bytes of the answer.
  reason: Why it was refused, for people.
  action: The permission that was lacking.
  resource: The ARN on which it was lacking.
  policy_kind: Whose policy has the statement that denied it or came nearest. Empty: none did.
  policy: The name of that policy, if it has one. Of an inline policy: NAME of HOLDER.
  statement: The number of that statement, from 1.
JobsRequest MetricsRequest HistoryRequest
  node: Ask only the member with this name. Empty: all.
  all: Also list the chores that are in no trouble.
  names: Only metrics whose names contain one of these texts. None: all.
  seconds: How far to look back: 60 to 86400.
JobList ClusterMetrics MetricsHistory
  nodes: The nodes that were asked.
AskedNode NodeReport
  name: The name of the node.
AskedNode
  silent: Why the node has sent nothing. It is then missing from the totals.
  uptime_seconds: How long it has been running.
JobList
  summary: All jobs in one sentence.
  not_known: Sentences that say which jobs may be missing.
  jobs: The jobs, the worst state first.
JobStatus
  name: The kind of job, as the manual lists it.
  subject: What it works on. It may be empty.
  node: The node on which it runs.
  runs_on [leader|each-node]: Where a job of this kind runs.
  is_chore: It is routine work, which is listed only on request or in trouble.
  state [stalled|failing|waiting|running|idle]: How it is doing.
  done: How much is done, in `unit`.
  total: How much there is in all. Null: not known.
  unit: What `done` and `total` count.
  seconds_left: An estimate. Null: not known.
  waits_for: What it waits for. Empty: nothing.
  seconds_without_advance: How long it has made no progress.
  failures: How often it has failed in a row.
  last_error: Why it last failed.
  seconds_since_error: How long ago it last failed.
  progress: How far it is, for people.
  note: Why it does not advance, for people.
ClusterMetrics
  time: When the metrics were gathered.
  leader: The leader, if it is among the nodes that have answered.
  bucket_bounds_seconds: The upper bounds of the buckets of every histogram.
  metrics: The metrics, by name.
ClusterMetric HistorySeries
  name: The name of the metric.
  help: What it measures.
  type [counter|gauge|histogram]: Its type, as in Prometheus.
  total [sum|cluster|none]: Whether a total is the sum of all nodes, one node's value for the whole
    cluster, or absent.
  series: One series for each set of labels.
  values: One value for each step, the oldest first. Null: no node knows it.
ClusterSeries
  labels: The values of the labels, by name.
  total: The value for all nodes together.
  nodes: The value of each node, by name.
MetricValue
  value: The value of a counter or gauge.
  count: How many durations a histogram has.
  sum: The sum of these durations, in seconds.
  buckets: How many fell into each bucket, and last how many were longer. Not cumulative.
MetricsHistory
  time: The time of the last value.
  step_seconds: The time between two values.
  series: The main series.
BugReport
  time: When the report was made.
  missing: What is not in the report, and why.
  status: The status of the cluster.
  settings: The settings of the cluster.
  nodes: What each node says of itself.
  metrics: The metrics now.
  history: The past values of the main series.
NodeReport
  system: Facts about the machine, by name.
  settings: The settings of the node, without secrets.
  status: The status of the node.
  jobs: The background work of the node.
  log: Recent lines of its log.
)";

}  // namespace hamster::admin
