// The fields about imports, remotes and replication. See descriptions.h.
#pragma once

#include <string_view>

namespace hamster::admin {

inline constexpr std::string_view kAboutTransfer = R"(
BeginImportRequest ImportJob ImportGlance RemoteRequest RemoteInfo
  url: The address of the other store.
  secret_access_key: The secret of the key pair for it.
  session_token: The token that goes with temporary keys.
BeginImportRequest RemoteRequest RemoteInfo AuditExportRequest AuditExportState
  access_key_id: The id of the key pair for the other store.
  region: The region of the other store. Empty: it is asked.
  virtual_hosted: Name the bucket in the host, not in the path.
  is_virtual_hosted: Name the source's buckets in the host, not in the path.
BeginImportRequest RemoteRequest AuditExportRequest WebhookRequest
  ca: The certificates to trust there, in PEM. Empty: those of the system.
RemoteInfo AuditExportState WebhookInfo
  has_ca: It has its own certificates to trust.
SavedRemote SavedWebhook PairedSite
  shown_url: The address, without what may be secret.
ApplyRequest AppliedDeclaration AppliedChange DeclaredThing
  text: The declaration, in YAML.
  secrets: What its references stand for, by `env:NAME` or `file:PATH`. The node reads none itself.
  source: What messages and the audit log call it, such as the name of its file.
  dry_run: Only say what would change.
  force: Agree to rules by which stored data can be deleted.
  changes: What has changed, in this order. Empty: the store matches the declaration.
  not_named: What the store has besides. It stays.
  warnings: What may not work as it was meant, for people.
  kind [settings|master-key|webhook|remote|policy|group|user|role|provider|bucket|key]: What it is.
  name: Its name, or the id of the key. Empty for the settings.
  is_new: It was not there before.
  lines: The difference, for people: lines of YAML with - or + before them.
IamImportRequest IamImport IamItem
  file: The ZIP file of `mc admin cluster iam export`, in base64.
  dry_run: Only say what would be done.
  items: What became of each policy, group, user and key.
  kind [policy|group|user|key]: What it is.
  name: Its name, or the id of the key.
  outcome [added|changed|unchanged|narrowed|left_out|only_here]: What became of it.
  text: More about that, for people.
BeginImportRequest ImportJob ImportLimitRequest
  buckets: The buckets to import. None: all.
  dry_run: Only count what would be done.
  limit_bytes_per_s: The highest rate at which it reads. 0: no limit.
  parallel: How much is copied at once. 0: the default.
  iam: The `items` of ImportUsers, so that the report names what was not kept.
  accept: The kinds of difference that do not keep the import from being complete.
  mirror: A dry run lists what the source has deleted. An import removes what that has listed.
  shown_by: With `mirror`: the number of that dry run.
  unmarked: With `mirror`: also imported versions whose source is not known.
  fetch_back: The source is a copy of the buckets here.
ImportRequest ImportLimitRequest ImportBucketsRequest ImportFindingsRequest ImportReportRequest
  number: The number of the import. 0: the newest.
  as_json: Write the report as JSON, not as text.
ImportJob ImportGlance
  number: The number of the import.
  source_kind: Which store the source is, such as MinIO. Empty: not known.
  state [running|done|stopped|failed]: How it stands. `done` does not mean `complete`.
  user: Who began it.
  began: When it began.
  ended: When it ended.
  stage [survey|copy|remove|compare]: What it is doing.
  bucket: The bucket that it is working on.
  bucket_count: How many buckets it has.
  counts: The counts of all its buckets.
  findings: How many findings it has.
  error: What it waits for, or why it has failed.
  failing_since: Since when it has had this error.
  bytes_per_s: Its recent rate of bytes.
  versions_per_s: Its recent rate of versions.
  seconds_left: An estimate for this stage. Null: not known.
  complete: It is done, and nothing is left out, missing or different.
  undecided: The kinds of difference that were found, and are not accepted.
ImportCounts ImportGlance
  keys: The keys that the source has.
  versions: The versions that the source has.
  markers: The delete markers that the source has.
  bytes: The size of what the source has.
  new_versions: Versions of the source that were not here.
  new_bytes: The size of the versions that were not here.
  copied: Versions that were copied.
  copied_bytes: The size of the copied versions.
  updated: Versions whose tags or locks have followed.
  unchanged: Versions that were here already.
  left_out: What could not be read there, or stored here.
  locked: Copied versions that have a lock.
  missing: Versions that only the source has.
  different: Versions that differ.
  deleted_at_source: What is still here, although the source has deleted it.
  written_here: What clients have written here.
  not_kept: Settings and properties that have no counterpart here.
  undecided: Findings to mend or accept.
  accepted: Findings whose kind of difference is accepted.
  to_remove: Versions that mirroring would remove.
  removed: Versions that mirroring has removed.
ImportCounts LinkTotals LinkComparison
  equal: Versions that the comparison has found equal.
  equal_bytes: The size of the equal versions.
ImportList ImportState ImportBucketPage ImportFindingPage ImportReportPiece
  imports: The last imports, the newest first.
  import: The import. Null: there has been none.
  room: Whether it fits. Null: not known.
  verdict: How it has ended, in words.
  labels: How to show the counts and findings.
  buckets: The buckets of this page.
  findings: The findings of this page.
  text: The texts of all pieces, one after the other, are the report.
ImportRoom
  free_bytes: The free space on all nodes that take new objects.
  needed_bytes: An estimate for what is not copied yet, with parity.
  profile: The profile that the estimate assumes.
  fits: There is room for it.
ImportLabel LinkDifference
  name: The name of a count, and the kind of its findings.
  label: The kind in words for people.
  tone [neutral|warning|danger]: How bad this kind is. `danger` is a fault.
ImportedBucket
  name: The name of the bucket.
  region: Its region at the source.
  versioning [never|enabled|suspended]: Its versioning at the source.
  has_lock: It has object lock at the source.
  was_here: It existed here before.
  left_out: It is not imported. A finding says why.
  lifecycle_rests: Its lifecycle rules do not act now.
  counts: The counts of this bucket.
  settings: The settings that are kept.
  source_digest: A hash of what the source has, in hex. Empty: not compared.
  own_digest: The same hash of what is here.
ImportFinding
  kind [not_kept|left_out|missing|different|deleted_at_source|written_here|note|to_remove|removed]:
    The kind of finding.
  difference: The word with which `accept` accepts it. Empty: it cannot be accepted.
ImportFinding LinkDifference
  key: The key of the object, if it is about one.
  text: What was found, for people.
RemoteList RemoteInfo RemoteRequest RemoteName SavedRemote
  remotes: All remotes.
  name: The name of the remote.
  bytes_per_second: The highest rate at which it is sent to. 0: no limit.
  created: When it was added.
  links: How many links use it.
  accepted: The differences that are no faults. `accept` changes them.
  accept: Further differences that are no faults. `none` first takes the old ones away.
  warning: It is saved, but does not answer, or refuses the key pair.
LinkChoice
  remote: The name of the remote. Empty: any.
  remote_bucket: The bucket there. Empty: any; for a new rule, the one with the same name.
ReplicationRuleRequest AddedReplicationRule RemovedReplication
  prefix: Copy only keys that begin so. Empty: all.
  markers: Copy delete markers, too.
  id: The id of the rule.
  arn: The destination, as the rule names it.
  is_hamster: False: the remote makes its own version ids and dates.
  rules: How many rules were removed.
  owed: Versions that will not be copied now.
ReplicationQuery ReplicationReport
  bucket: Only this bucket. Empty: all.
  links: The links, the oldest first.
  receiving: The buckets that take replicas.
LinkStatus LinkReport SkippedVersions UnreplicatedVersion
  remote: The name of the remote.
  remote_bucket: The bucket there.
  copied: Versions that have arrived.
  is_disabled: All its rules are disabled, so nothing is copied.
  last_arrived: When the last version arrived.
  differences: How many differences the last comparison has found.
  may_differ: Since then, something has happened here that cannot follow.
  failed_versions: The first versions that have failed.
  why: Why it cannot be copied.
LinkStatus SiteStatus SkippedVersions
  lag_seconds: How long the oldest version has waited. Failed ones do not count.
  owed: Versions that have not arrived, with the failed ones.
  owed_bytes: The size of the versions that have not arrived.
  failed: Versions that could not be copied.
  skipped: Versions that were given up.
  is_sweeping: It still looks for versions to copy, so more may be owed.
  error: Why nothing arrives. Empty: it does.
  failing_seconds: How long it has had this error.
LinkComparisonRequest
  totals: The `totals` of the page before.
LinkComparison
  differences: The differences of this page.
  totals: The sum of all pages so far, if each request has brought that of the page before.
  verdict: On the last page: what the totals say.
LinkTotals
  differences: How many differences there are, by kind.
  can_mend: It may help to offer all versions again.
LinkDifference
  kind [missing|different|owed|only-there|covers|kept|left-out|replica|lost-here|lost-there|wider|expired|note|unchecked|unchecked-bucket]:
    How it differs.
MendRequest FailedVersionsChoice
  uncover: Only give this key a new version with what is current here, or a delete marker.
  key: Only the failed versions of this key. Without it: all that have failed.
ReplicasRequest
  user: Who may send replicas. Without it: the user `replication`, which is made if need be.
  off: Take replicas from nobody.
ReplicasRequest ReplicaConsent AcceptedReplicas
  user: Who may send replicas. Empty: nobody.
  unlocks: Lifted holds and shortened GOVERNANCE retention follow.
  access_key_id: The id of the user's key pair, if the user was made now.
  secret_access_key: The secret of that pair. It cannot be read again.
)";

}  // namespace hamster::admin
