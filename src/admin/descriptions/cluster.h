// The fields about members, the layout and the settings of a cluster. See descriptions.h.
#pragma once

#include <string_view>

namespace hamster::admin {

inline constexpr std::string_view kAboutCluster = R"(
NodeRequest DrainRequest RemoveRequest
  node: The name of the node, or its id in hex.
  agreed: Go on where the answer would else be a `question`.
  lost: Give up the data that only this node has.
Drain Undrain LostNodeRemoval EmptyNodeRemoval AcceptedDisk UnusedCapacity
  node: The name of the node.
  nodes_left: How many nodes stay.
  warning: How objects survive fewer hosts or zones without the node. It does not stop the drain.
  draining: The node now gives its shards away.
  question: If it is there, nothing was done. Send the request again with `agreed` to go on.
  removed: The name of the node that was removed.
  was_degraded: Why its disk counted as dying. Empty: it did not.
  bytes: What stays empty on this disk when another one is full.
DrainQuestion
  now: The profile before the drain.
  then: The profile after the drain.
  bytes_to_store_anew: What must be stored in the new profile.
LossQuestion
  slots: Slots that are complete only on the lost node or disk.
  blobs: Blobs that only it holds.
  needed: Why it is still needed, although it is drained.
TokenRequest JoinToken
  ttl_ms: How long the token can be used.
  token: The token for `hamster join`. It cannot be read again.
  expires: When the token ends.
StopRequest
  node: The node to stop. Send exactly one of `node`, `host` and `zone`.
  host: The host whose nodes are to stop.
  zone: The zone whose nodes are to stop.
StopVerdict
  can_stop: They can be stopped safely now.
  reason: Why, or why not.
  nodes: The nodes that would stop. Empty if the leader did not say.
  not_checked: What a yes does not cover.
Releases
  level: The level of the cluster.
  next_level: The level that comes next. Null: no member knows a higher one.
  releases: For each release, the nodes that run it.
NextLevel
  level: The number of the level.
  waits_for: What keeps the cluster from it.
ClusterStatus
  error: Why no leader has answered. The other fields are absent then.
LeaderView NewLeader
  leader: The name of the leader.
  term: The term of Raft.
  commit: The last entry of the log that is committed.
  changing: A change of the voters is under way.
  members: All nodes of the cluster.
  layout: How objects are spread over the nodes.
  durability: What survives how many more failures.
  key_difference: How the master keys of the members differ. Empty: they do not.
  notes: What else the operator should know.
  missing_links: Pairs of running members of which one is not known to reach the other.
MissingLink
  from: The node that tries to connect.
  to: The node that it does not reach.
  address: The address of `to`.
  error: Why it fails. Empty: it has not been tried yet.
  seconds: How long this has lasted.
MemberStatus
  role [leader|voter|learner|joining]: Its part in Raft.
  leader: It is the leader.
  state [up|degraded|draining|drained|down]: How the leader sees it.
  silent_ms: How long the leader has not heard from it.
  lag: How many entries of the log it is behind.
  address: Where other nodes reach it.
  host: The machine on which it runs.
  zone: Its zone.
  capacity_bytes: The size with which the layout counts it.
  trouble: Why it takes no part in the metadata. Empty: it does.
  locked_keys: Why it cannot use some master key. Empty: it can use all.
  key_alarm: Why its next start may not open the master keys. Empty: no reason.
  audit_stream_error: Why its own records do not reach the audit export. Empty: they do.
  key_lack: Why it cannot open the key for new objects. Empty: it can.
  clear_text: Why it does not encrypt, although it has a master key.
  blobs: Blobs that only this member holds.
  leaving: It gives its slots away.
  slots: Its slots in the layout.
  slots_owed: Slots that have moved away from it, but are not copied yet.
  needed: Why it cannot be removed yet, although it is drained.
  repair: What its repair has to do, and has done. Null: not heard yet.
  replaces: The member whose place it takes.
  holds_level: Its operator wants the cluster to stay at its level.
  seconds_since_join: How long it has been a member.
  refusal: Why it takes no new shards. Empty: it does.
  wants_metadata: It waits for the metadata of the others.
  vitals: What it has measured of itself. Null: not heard yet.
  not_serving: Why clients get no answers there. Empty: they do. Null: not known.
MemberVitals
  not_ready: Why clients get 503 there. Empty also while it starts or stops.
  disk_degraded: Why its disk counts as dying. Empty: it does not.
  metadata_damage: The damage that it has found in its metadata.
  contradictions: What it has found in the metadata that does not fit together.
  recovered_to: The time that an unfinished recovery went back to.
  other_cluster: What it has noticed of another cluster.
  development: It runs with `-development`.
  corrupt_slices: Damaged slices found in the last 24 hours.
  missing_slices: Slices found missing in the last 24 hours.
  damaged_files: Files of the metadata found damaged in the last 24 hours.
  unrepaired_files: Which of them have no intact copy on this node now. Empty if all have one.
  less_redundancy: What a change of a host, a zone or the profile has cost in the last 24 hours.
  failed_writes: Writes to its disk that failed in the last 24 hours.
  wrong_stripes: Stripes with wrong parity found in the last 24 hours.
  lacking_seconds: How long objects have lacked shards while it has restored none.
  shedding_seconds: How long it has delayed or refused requests for overload.
  stalled_ms: How much of the last minute its metadata has stalled.
  clock_ahead_ms: How far its clock is ahead.
  clock_behind_ms: How far its clock is behind.
  open_descriptors: The files and connections that it has open.
  descriptor_limit: How many it may open.
  disk_full_in_seconds: When its disk will be full at this rate. Null: not in sight.
  tls_seconds_left: Until its certificate for clients ends. 0: it has ended.
  certificate_seconds_left: Until its certificate for other nodes ends. 0: it has ended.
  ca_seconds_left: Until the CA of the cluster ends. 0: it has ended.
  set_back [|lacks_entries|lacks_shards|caught_up]: Empty, unless its data directory was set back in
    time.
  set_back_found_by: Who noticed that it was set back.
  set_back_found_at: When that was noticed.
  parted_from: Members that have committed other changes than it has.
  stalled_jobs: Its jobs that make no progress.
RepairStatus
  missing: Shards that it should have, and lacks.
  moving: Shards that the layout moves to it.
  damaged: Shards that it has found damaged.
  extra: Shards that other nodes have by now. They go soon.
  held: All shards that lie on it. Null: an older release.
  beyond_repair: Shards that cannot be restored.
  degraded_objects: Objects that lack shards.
  restored_shards: Shards that it has restored.
  restored_bytes: The size of the restored shards.
  bytes_per_second: How fast it restores.
  seconds_left: An estimate for the rest.
  unchecked_percent: The part of its shards that it has not looked for since its start.
ShardBacklog StoredAmount StoredInProfile
  shards: The number of shards.
  objects: The number of stored bodies. Each part of an upload is one; a copy adds none.
  blobs: The number of blobs.
  bytes: Their size.
DurabilityStatus DurabilityCounts
  unknown: Why there are no counts. The other fields are absent then.
  unreadable: What cannot be read now.
  nodes: What survives the loss of nodes.
  hosts: What survives the loss of hosts.
  zones: What survives the loss of zones.
  worst_case: Shards that may be there were counted as absent.
DomainDurability
  survives: Three amounts: what survives no more failure, one, and two or more.
  planned: The failures that new objects survive while all nodes are up.
ProfileInfo StoredInProfile NewProfile
  profile: The numbers of data and parity shards, such as `4+2`.
  usable_percent: The part of the disks that large objects can fill.
  usable_bytes: What large objects can fill on these nodes.
  survives: What it survives, for people.
  chosen: The operator chose it. False: it follows the number of disks.
ProfileRequest
  profile: Such as `4+2`, or `auto` to follow the number of disks.
Tolerance
  nodes: How many nodes can be lost at once.
  hosts: How many hosts can be lost at once.
  zones: How many zones can be lost at once.
LayoutStatus
  version: It grows with each change of the layout.
  width: The slots of one partition.
  pinned: The profile that the operator chose. Empty: none.
  tolerates: The failures that this layout survives.
  slots_moving: Slots that are on their way to another node.
  degraded: Some object lacks a shard.
  stored: What is stored in each profile. Empty while it is being counted.
  reencode: The work of storing objects anew. Null: there is none.
  hindrance: What the layout waits for. Empty: nothing.
  unused: Space that stays empty because the disks differ in size.
  fits_bytes: How much more fits, of large objects: after parity, until the first disk is full.
ReencodeStatus WorkLeft Optimizing
  running: Objects are being stored anew.
  profile: The profile that they get.
  since: When the work began.
  only_without_redundancy: It takes only objects that have no redundancy.
  encrypts: It encrypts objects that are not encrypted.
  bytes_at_start: What there was to do when it began.
  blobs_left: The blobs that are still to do.
  bytes_left: The bytes that are still to do.
ExportedDeclaration
  text: The file, in YAML. Each secret is the name of a variable.
  warnings: What the file leaves out, and why a new store would refuse it.
OptimizeRequest
  do: Begin the work, only see how far it is, or end it.
Settings
  default-object-ownership [BucketOwnerEnforced|BucketOwnerPreferred|ObjectWriter]: The object
    ownership of new buckets.
  block-public-access [on|off]: Whether public access is blocked for all buckets.
  max-retention: The longest retention, such as `90d` or `10y`, or `off`.
  feed-size: How much the feed keeps, such as `256MiB`.
  feed-age: How long the feed keeps a record, such as `90d`.
  cors-origins: The origins whose pages may use buckets without CORS rules, with commas, or `off`.
  allow-public-policies [on|off]: Whether new buckets accept a public policy.
  drop-first-slash [on|off]: Whether `/a` in a request means the key `a`.
  folders-as-buckets [on|off]: Whether empty folders in the data directory become buckets.
  longer_default_retention: Buckets whose default is longer than `max-retention`. New versions get
    the limit there.
SettingRequest
  name: The setting to change.
  value: Its new value, in the form that GetSettings shows.
  agreed: Records may leave the feed at once, or `max-retention` may cut the defaults of buckets.
RotationProgress
  what [|secret|ca]: What is being replaced. Empty: nothing.
  in_use: The new one is in use.
  resealed: Secrets in the metadata that are sealed under the new one.
  waits_for: What the rotation waits for.
BackupFile BackupStatus KeptRequest BackupProgress BackupNoted
  file: The backup, in the data directory.
  log_entry: The last entry of the log that the backup holds.
  time: When the backup was made.
  node: The node that made it.
  done: The backup is written, or has failed.
  error: Why it has failed.
  noted: The cluster remembers the backup. False below level 7.
  fits: No object has been stored anew since the backup.
  objects_rewritten: Since when objects that were stored anew make it out of date.
  master_key_changed: Since when a new master key makes it out of date.
  secret_changed: Since when a new cluster secret makes it out of date.
)";

}  // namespace hamster::admin
