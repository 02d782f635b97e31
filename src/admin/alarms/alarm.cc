#include "admin/alarms/alarm.h"

#include <iterator>
#include <tuple>
#include <utility>

namespace hamster::admin {

namespace {

// docs/reference/alarms.md lists them all, and says when each is raised.
constexpr AlarmKind kAlarmKinds[] = {
    {AlarmId::kTwoClusters, "two_clusters", kCritical,
     "Each side takes writes that the other one never gets.",
     "Stop all clients. Choose one side and copy the new objects of the other one. Then stop the "
     "nodes of the other side, and run `hamster recover -rejoin` on each.",
     "docs/guides/recover-cluster.md#two-clusters"},
    {AlarmId::kOtherCluster, "other_cluster", kCritical,
     "Two clusters use the same addresses, as after a start without the disks. Clients may write "
     "to the wrong one.",
     "Empty no disk, and replace no node. Stop the clients. Check on each machine that the right "
     "disk is mounted, and compare `cluster` and `holds` in `hamster status`.",
     "docs/guides/recover-cluster.md#another-cluster-at-the-same-addresses"},
    {AlarmId::kHistoriesDiffer, "histories_differ", kCritical,
     "Nodes were set back in time, and went on before they met one that knew better. Each side "
     "keeps its own changes, and lacks those of the other.",
     "Stop all clients, and empty no data directory. Then choose the side that stays, as the "
     "manual says.",
     "docs/guides/snapshots.md#two-histories"},
    {AlarmId::kNodeRunsTwice, "node_runs_twice", kCritical,
     "One process uses a copy of the data directory. What one has confirmed, the other one does "
     "not have.",
     "Stop the copy at once, and never start it again. Then replace the node. Keep both data "
     "directories until `hamster objects -lost` lists nothing.",
     "docs/guides/recover-node.md#a-node-runs-twice"},
    {AlarmId::kStoreIsCopy, "store_is_copy", kCritical,
     "Replicas, events, audit files, imports, lifecycle rules and the removal of unknown shards "
     "wait, so that a copy does no harm.",
     "If this is a test, do nothing. If the original will never run again, run `hamster "
     "confirm-move`.",
     "docs/guides/backups.md#move-a-data-directory"},
    {AlarmId::kSecondSender, "second_sender", kCritical,
     "Two stores send as one cluster, or the sender was set back in time. The replicas of the "
     "refused one wait.",
     "Stop the clone. If the real store is the refused one, run `hamster confirm-move` there.",
     "docs/guides/backups.md#two-senders"},
    {AlarmId::kNoLeader, "no_leader", kCritical,
     "This node can neither read nor write. No data is lost.",
     "Start the voters that are down, or repair the network between them.",
     "docs/guides/recover-cluster.md#most-voters-are-down"},
    {AlarmId::kShardsBeyondRepair, "shards_beyond_repair", kCritical,
     "Some objects are damaged and cannot be read.",
     "Bring back the nodes or disks that are down, and erase no disk. List the objects with "
     "`hamster objects "
     "-lost`. Put them back from a copy, or accept the loss.",
     "docs/guides/lost-objects.md#shards-are-beyond-repair"},
    {AlarmId::kObjectsUnreadable, "objects_unreadable", kCritical,
     "Reading them fails. They are not lost as long as the disks that are down can be read.",
     "If nodes or disks are down, bring them back, and empty no data directory. If none is down, "
     "list the objects with `hamster objects -lost`, and put them back from a copy.",
     "docs/guides/recovery.md#what-do-you-see"},
    {AlarmId::kMetadataDamaged, "metadata_damaged", kCritical,
     "Requests to this node can fail. In a cluster the other nodes have the metadata.",
     "Check the disk. A member of a cluster gets the metadata anew by itself. Restart a node "
     "alone; if the alarm stays, copy its data directory, and only then restore a backup. A "
     "damaged shard index always needs a restart.",
     "docs/guides/recover-node.md#a-node-does-not-start"},
    {AlarmId::kMetadataFailed, "metadata_failed", kCritical,
     "The node takes no writes until it is started again. What was acknowledged is safe.",
     "Check the disk first, then restart the node.",
     "docs/guides/recover-node.md#a-node-has-stopped-taking-writes"},
    {AlarmId::kMetadataDiffers, "metadata_differs", kCritical,
     "The nodes can give different answers to the same request.",
     "Report it with the logs. Replace the node that you trust less, but keep its data directory.",
     "docs/guides/recover-node.md#other-things-that-status-says"},
    {AlarmId::kMasterKeyLocked, "master_key_locked", kCritical,
     "This node answers 503 for the objects that need this key. They are not damaged.",
     "Restart the node with the key that it names, or let it reach the key service.",
     "docs/guides/master-keys.md#alarms"},
    {AlarmId::kDiskFull, "disk_full", kCritical,
     "When too few nodes have space, writes answer 507. Reads and deletes work.",
     "Delete objects, free or enlarge the file system, or add a disk or a node. Delete no file in "
     "the data directory.",
     "docs/guides/recover-node.md#the-disk-is-full"},
    {AlarmId::kDiskFailed, "disk_failed", kCritical,
     "New objects go to the other nodes. On a node alone, writes fail.",
     "Check the disk with dmesg and smartctl. If it is broken, replace the node. Keep its data "
     "directory until `hamster status` says that all is well.",
     "docs/guides/recover-node.md#data-on-a-disk-is-damaged"},
    {AlarmId::kNotReady, "not_ready", kCritical,
     "Clients of this node are not served. No data is lost.",
     "Send clients to another node, and look up the reason.",
     "docs/reference/status.md#why-a-node-is-not-ready"},
    {AlarmId::kSiteReplaced, "site_replaced", kCritical,
     "Clients cannot write here, and what they read may be old. Nothing here is deleted.",
     "Send clients to the other site. Then make this one its second site: run `hamster site pair "
     "URL` there, and the command that it prints here.",
     "docs/guides/sites.md#come-back"},
    {AlarmId::kTargetHasLost, "target_has_lost", kCritical,
     "The feed was full, so they will never be sent. No object is lost.",
     "Bring the target back, or raise the setting feed-size. Let its application list the bucket "
     "to find what it has missed. The alarm ends 24 hours after the last loss.",
     "docs/reference/alarms.md#target_has_lost"},
    {AlarmId::kLinkMissing, "link_missing", kWarning,
     "Both nodes run. If another one stops, reads and writes can fail. No data is lost.",
     "Stop no node. Let every node connect to this address and port: check firewalls, routes, and "
     "the node's -advertise.",
     "docs/reference/alarms.md#link_missing"},
    {AlarmId::kNodeDown, "node_down", kWarning,
     "Until it is back, objects survive fewer losses. No data is moved meanwhile.",
     "Start it. If it runs, check the network. Only if its disk is lost, replace it, and erase no "
     "disk.",
     "docs/guides/recover-node.md#one-node-is-down-or-lost"},
    {AlarmId::kDiskDown, "disk_down", kWarning,
     "The node goes on without it. Until its shards are rebuilt, objects survive fewer losses.",
     "Check that it is mounted, and its cable: a disk that comes back is used again. If it is "
     "broken, mount a new one, and run `hamster disk replace DISK PATH`. Erase no disk until then.",
     "docs/guides/change-disks.md#replace-a-disk"},
    {AlarmId::kNodeSetBack, "node_set_back", kWarning,
     "It has forgotten what it had confirmed, as after a snapshot, and does not count until it has "
     "that again.",
     "Stop no other node, and start all that are down. It catches up by itself.",
     "docs/guides/snapshots.md#one-node"},
    {AlarmId::kObjectsAtRisk, "objects_at_risk", kWarning,
     "If one more node or disk fails, they cannot be read.",
     "Stop no other node, and erase no disk. Bring back the nodes or disks that are down, and "
     "replace disks that "
     "are lost; missing shards are restored by themselves. `hamster objects -at-risk` lists the "
     "objects.",
     "docs/guides/recover-node.md#one-node-is-down-or-lost"},
    {AlarmId::kMirrorsLacking, "mirrors_lacking", kWarning,
     "The metadata of this node survives the loss of fewer disks than planned.",
     "Replace its disks that are down, free space, or add a disk. On a node alone, run `hamster "
     "backup-metadata FILE` now.",
     "docs/guides/disks.md#what-a-machine-survives"},
    {AlarmId::kDiskDying, "disk_dying", kWarning,
     "Nothing is lost yet. Reads and new shards avoid this disk where they can.",
     "Check the disk with dmesg and smartctl, and replace it while it runs, with `hamster disk "
     "replace DISK PATH`. Only if it has no errors and is meant to be this slow, run `hamster "
     "accept-disk DISK`.",
     "docs/guides/recover-node.md#a-disk-is-slow-or-dying"},
    {AlarmId::kWriteFailed, "write_failed", kWarning,
     "The write was not acknowledged from this disk. The disk may be dying.",
     "Check the disk with dmesg and smartctl before you restart the node.",
     "docs/guides/recover-node.md#a-node-has-stopped-taking-writes"},
    {AlarmId::kDataDamaged, "data_damaged", kWarning,
     "No client gets wrong bytes. They are restored from other disks; with only one disk the "
     "objects are lost.",
     "Check the disk with dmesg and smartctl, and run `hamster scrub` on that node. The alarm ends "
     "24 hours after the last find.",
     "docs/guides/recover-node.md#data-on-a-disk-is-damaged"},
    {AlarmId::kWrongParity, "wrong_parity", kWarning,
     "Some node has computed wrong bytes. The object is repaired, or the log says why not.",
     "Read the log of this node, and test the memory of the machines.",
     "docs/reference/alarms.md#wrong_parity"},
    {AlarmId::kRepairStuck, "repair_stuck", kWarning,
     "These objects survive fewer losses than their profile says.",
     "Look for `could not be restored` in the logs of the nodes, and for a full or failing disk.",
     "docs/reference/alarms.md#repair_stuck"},
    {AlarmId::kLayoutStuck, "layout_stuck", kWarning,
     "Shards of lost nodes are not restored, so objects survive fewer losses.",
     "Add disks or nodes, or store the objects anew for fewer of them with `hamster optimize`.",
     "docs/guides/recover-cluster.md#too-many-nodes-are-lost-for-the-profile"},
    {AlarmId::kMetadataContradiction, "metadata_contradiction", kWarning,
     "The change had no effect. Everything else goes on.",
     "Please report it with the log of this node. If it is the only one of several nodes with this "
     "alarm, replace it, but keep its data directory.",
     "docs/reference/alarms.md#metadata_contradiction"},
    {AlarmId::kMasterKeysDiffer, "master_keys_differ", kWarning,
     "Encryption does not begin, or some nodes cannot read encrypted objects.",
     "Start all nodes with the same master key.", "docs/guides/master-keys.md#alarms"},
    {AlarmId::kMasterKeyUnused, "master_key_unused", kWarning,
     "New objects lie on the disks unencrypted.", "Start all nodes with this master key.",
     "docs/guides/master-keys.md#alarms"},
    {AlarmId::kKeyService, "key_service", kWarning,
     "The node serves, but after its next start it may not open encrypted objects.",
     "Repair the access to the key service before you restart a node.",
     "docs/guides/master-keys.md#the-token"},
    {AlarmId::kAuditStreamFailing, "audit_stream_failing", kWarning,
     "Refused requests, sign-ins and reads of this node do not reach the audit export.",
     "Remove the cause that the alarm names before you restart the node.",
     "docs/guides/audit-export.md#when-the-export-fails"},
    {AlarmId::kRootKeyDiffers, "root_key_differs", kWarning,
     "Clients that sign as root are refused by some nodes.",
     "Give all nodes the same HAMSTER_ACCESS_KEY_ID and HAMSTER_SECRET_ACCESS_KEY.",
     "docs/guides/keys.md#change-roots-key"},
    {AlarmId::kCertificateEnds, "certificate_ends", kWarning,
     "After its end, clients or the other nodes refuse to talk to this node. No data is lost.",
     "For S3 clients: replace the files of -tls-cert and -tls-key, and send SIGHUP. Else check the "
     "clocks, and run `hamster rotate-ca`.",
     "docs/reference/alarms.md#certificate_ends"},
    {AlarmId::kDiskNearlyFull, "disk_nearly_full", kWarning,
     "When it is full, the node takes no new data.",
     "Delete objects, free or enlarge the file system, or add a disk or a node. Delete no file in "
     "the data directory.",
     "docs/guides/recover-node.md#the-disk-is-full"},
    {AlarmId::kDiskFullSoon, "disk_full_soon", kWarning,
     "When it is full, the node takes no new data.",
     "Delete objects, free or enlarge the file system, or add a disk or a node. Delete no file in "
     "the data directory.",
     "docs/guides/recover-node.md#the-disk-is-full"},
    {AlarmId::kFastDirFailed, "fast_dir_failed", kWarning, "The node is slower. No data is lost.",
     "Mount a working SSD there, or take the setting fast-dir away. Then restart the node.",
     "docs/guides/change-disks.md#a-fast-directory"},
    {AlarmId::kPathUnused, "path_unused", kWarning,
     "The settings of the node name this path, but nothing is stored there.",
     "If it is a new disk, run `hamster disk add PATH`. Else take it out of the settings, and "
     "restart the node.",
     "docs/guides/change-disks.md#add-a-disk"},
    {AlarmId::kClockDiffers, "clock_differs", kWarning,
     "From 15 minutes on, this node refuses signed requests. If most clocks are wrong, so are the "
     "dates of objects.",
     "Run NTP on all machines.", "docs/guides/cluster.md#clocks"},
    {AlarmId::kClockLeapt, "clock_leapt", kWarning,
     "Object locks last longer than their dates say.",
     "Compare the clocks with one that you trust. Only if they are right, run `hamster "
     "accept-time`: locks that end by it do not come back.",
     "docs/guides/object-lock.md#when-clocks-are-wrong"},
    {AlarmId::kDescriptorsLow, "descriptors_low", kWarning,
     "At the limit, new connections and requests fail. No data is lost.",
     "Raise the limit of open files (LimitNOFILE= in systemd), and restart the node.",
     "docs/reference/alarms.md#descriptors_low"},
    {AlarmId::kMetadataStalls, "metadata_stalls", kWarning, "Writes are slow. No data is lost.",
     "The disk does not keep up: look for other programs that use it, write less at once, or use a "
     "faster disk.",
     "docs/reference/alarms.md#metadata_stalls"},
    {AlarmId::kNodeBehind, "node_behind", kWarning,
     "Requests to this node wait or get 503. It never answers with old data.",
     "Check its disk, its load, and its network to the leader.",
     "docs/reference/alarms.md#node_behind"},
    {AlarmId::kOverloaded, "overloaded", kWarning,
     "Some clients wait, or get SlowDown and try again. No data is lost.",
     "See with `hamster top` what causes the load. Slow that client down, or add nodes.",
     "docs/guides/overload.md#when-a-node-refuses-requests"},
    {AlarmId::kTargetNearlyLoses, "target_nearly_loses", kWarning,
     "At 100 %, the oldest of them are dropped and never sent. Writes go on.",
     "Bring the target back, or make it faster. To gain time, raise the limit with `hamster "
     "settings set feed-size SIZE`.",
     "docs/reference/alarms.md#target_nearly_loses"},
    {AlarmId::kTargetFailing, "target_failing", kWarning,
     "What it has not got waits in the feed, and is sent when it is back. Writes go on.",
     "For a webhook: repair the receiver, and run `hamster webhook test NAME`. For the audit "
     "export: see `hamster audit export`.",
     "docs/reference/alarms.md#target_failing"},
    {AlarmId::kSiteHandsOver, "site_hands_over", kWarning,
     "Until the switch is finished, neither site takes writes. Reads work.",
     "Finish it with `hamster site promote` at the second site, or take it back with `hamster site "
     "hand-over -off` at the first.",
     "docs/guides/sites.md#switch-as-planned"},
    {AlarmId::kSitePairingEnded, "site_pairing_ended", kWarning,
     "Nothing follows any more. Both sites keep what they have.",
     "If you did not expect it, find out who did it, with `hamster audit` at the other site. Then "
     "pair the sites again, or run `hamster site unpair` here too.",
     "docs/reference/alarms.md#site_pairing_ended"},
    {AlarmId::kSiteUnreachable, "site_unreachable", kWarning,
     "Changes have no copy at the second site. They are sent when it is back. Writes go on.",
     "Repair the second site or the way to it, and check that it has got the token. For a new "
     "address, run `hamster site set -url URL`.",
     "docs/reference/alarms.md#site_unreachable"},
    {AlarmId::kSiteSilent, "site_silent", kWarning,
     "What has changed at the first site since then may be missing here.",
     "Run `hamster site status` at the first site. Only if that site is lost, run `hamster site "
     "promote` here.",
     "docs/guides/sites.md#when-the-first-site-is-lost"},
    {AlarmId::kSiteUnversioned, "site_unversioned", kWarning,
     "If the first site is lost, the objects of these buckets are lost with it.",
     "At the first site, switch their versioning on, or run `hamster site leave-out BUCKET`.",
     "docs/reference/alarms.md#site_unversioned"},
    {AlarmId::kSiteConflict, "site_conflict", kWarning,
     "After a promotion, clients would not find these as they are at the first site.",
     "At the second site, `hamster site consent` says why. Remove the cause, or refuse them there.",
     "docs/guides/sites.md#consent"},
    {AlarmId::kSiteConsentWaits, "site_consent_waits", kWarning,
     "These changes could weaken, expire or publish the copy. All others follow.",
     "Read them with `hamster site consent` at the second site. Accept only those that you have "
     "expected, and refuse the others.",
     "docs/guides/sites.md#consent"},
    {AlarmId::kReplicationFailing, "replication_failing", kWarning,
     "New versions have no copy at the remote. They are sent when it is back. Writes go on.",
     "Repair the remote or the way to it. For a new address or key pair, run `hamster remote set`.",
     "docs/reference/alarms.md#replication_failing"},
    {AlarmId::kReplicationRefused, "replication_refused", kWarning,
     "These versions have no copy at the remote. They are tried again, and the others go on.",
     "`hamster replication status` names them, and says why. Remove the cause, or give them up "
     "with `hamster replication skip BUCKET`.",
     "docs/reference/alarms.md#replication_refused"},
    {AlarmId::kReplicationDiffers, "replication_differs", kWarning,
     "Clients would not get the same from the remote as from here.",
     "`hamster replication verify BUCKET` names the differences, and says what to do. The alarm "
     "ends when it finds none.",
     "docs/reference/alarms.md#replication_differs"},
    {AlarmId::kReplicationLags, "replication_lags", kWarning,
     "If this site is lost now, the versions that wait are lost with it.",
     "Wait, if a large bucket is copied for the first time. Else raise the limit with `hamster "
     "remote set NAME -bytes-per-second SIZE` or `hamster site set`, or make the network faster.",
     "docs/reference/alarms.md#replication_lags"},
    {AlarmId::kJobStalled, "job_stalled", kWarning, "The work of this job is left undone.",
     "See its last error with `hamster jobs`. If there is none, run `hamster report` and restart "
     "the node.",
     "docs/reference/alarms.md#job_stalled"},
    {AlarmId::kQuotaNearlyFull, "quota_nearly_full", kWarning,
     "At the limit, writes answer 403 QuotaExceeded. Reads and deletes work.",
     "Delete objects, or raise the limit with `hamster quota set`.",
     "docs/guides/quotas.md#when-a-quota-is-nearly-full"},
    {AlarmId::kBucketsHeld, "buckets_held", kWarning,
     "Locks that were set since may be missing, so no version in these buckets can be deleted.",
     "Set the locks again, then run `hamster retention release BUCKET`.",
     "docs/guides/object-lock.md#after-the-metadata-went-back"},
    {AlarmId::kRecoveryUnfinished, "recovery_unfinished", kWarning,
     "Later changes are gone, so revoked keys can work again. Lifecycle rules rest. Shards that "
     "this metadata does not know are kept, and take space.",
     "Check what is missing, and look for newer metadata. Only if none will be restored, run "
     "`hamster recover -drop-unknown`: it deletes these shards for good, and lets the rules act.",
     "docs/guides/recover-cluster.md#after-a-recovery"},
    {AlarmId::kBackupOutdated, "backup_outdated", kWarning,
     "The cluster is in order, but this backup alone does not restore everything.",
     "Make a new one: `hamster backup-metadata FILE`.", "docs/guides/backups.md#copy-the-metadata"},
    {AlarmId::kDevelopment, "development", kWarning,
     "It takes key pairs that everybody knows, a console without TLS, and disks that fail "
     "together.",
     "For development and tests, do nothing. For data that matters, use the regular image, or "
     "start without -development.",
     "docs/reference/alarms.md#development"},
    {AlarmId::kNodeWasSetBack, "node_was_set_back", kInfo,
     "It counts again. If several nodes were set back, what only they had is lost.",
     "If there were several, run `hamster objects -lost`. If nobody restored a snapshot, check the "
     "disk: it has lost writes.",
     "docs/guides/snapshots.md#several-nodes"},
    {AlarmId::kObjectsWithoutRedundancy, "objects_without_redundancy", kInfo,
     "As before, they do not survive the loss of that disk.",
     "Wait. Do not stop or replace a node until this alarm has ended.",
     "docs/guides/cluster.md#add-a-node"},
};

constexpr bool has_each_kind_in_its_place() {
    for (std::size_t i = 0; i < std::size(kAlarmKinds); ++i) {
        if (std::to_underlying(kAlarmKinds[i].id) != i) return false;
    }
    return std::rbegin(kAlarmKinds)->id == AlarmId::kObjectsWithoutRedundancy;
}
static_assert(has_each_kind_in_its_place());

}  // namespace

std::span<const AlarmKind> alarm_kinds() { return kAlarmKinds; }

void Alarms::raise(AlarmId id, std::string subject, std::string text) {
    while (text.ends_with('.')) text.pop_back();
    std::size_t at = 0;
    while (at < ids_.size() && std::tie(ids_[at], alarms_[at].subject) < std::tie(id, subject))
        ++at;
    if (at < ids_.size() && ids_[at] == id && alarms_[at].subject == subject) {
        if (!alarms_[at].text.contains(text)) alarms_[at].text += "; " + text;
        return;
    }
    const AlarmKind& kind = kAlarmKinds[std::to_underlying(id)];
    const auto offset = static_cast<std::ptrdiff_t>(at);
    ids_.insert(ids_.begin() + offset, id);
    alarms_.insert(alarms_.begin() + offset, {.name = std::string(kind.name),
                                              .severity = std::string(kind.severity),
                                              .subject = std::move(subject),
                                              .text = std::move(text),
                                              .meaning = std::string(kind.meaning),
                                              .action = std::string(kind.action),
                                              .manual = std::string(kind.manual)});
}

}  // namespace hamster::admin
