#include "admin/alarms/cluster_alarms.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>
#include <utility>

#include "admin/alarms/disk_alarms.h"
#include "admin/alarms/site_alarms.h"
#include "admin/ops/backups/plan_alarms.h"
#include "admin/ops/status_texts.h"
#include "base/partitions.h"
#include "base/planted.h"
#include "base/units.h"
#include "cluster/layout/durability.h"
#include "meta/schema/feed.h"
#include "meta/schema/undo_window.h"
#include "placement/profile.h"

namespace hamster::admin {

namespace {

// How long a node may take from `join` to its first response, and from its start to catching up.
constexpr std::uint64_t kArrivesWithinS = 600;
// Ten times what a busy follower lacks at any moment.
constexpr std::uint64_t kBehindEntries = 10'000;
// Writes during any change of the layout (the assignment of shards to disks) leave fewer missing
// shards than this, and those are repaired within seconds.
constexpr std::uint64_t kManyMissingShards = 100;
// Writes that go on during a long move can leave more, but not as much as an empty disk lacks.
constexpr ShardBacklog kManyMissingInAMove{.shards = 10'000, .bytes = 10ULL << 30U};
constexpr std::uint64_t kRepairStuckS = 3600;
// A shorter jump of the clocks makes object locks last a little longer, which is no reason for an
// alarm.
constexpr std::uint64_t kLeapAlarmS = 24ULL * 3600;
constexpr std::size_t kHeldBucketsInText = 5;
// A target is a consumer of the change feed: a webhook or the audit export. Its receiver may be
// restarted in this time.
constexpr std::uint64_t kTargetFailingS = 600;
// At a steady rate of writes, as much time is then left until records are dropped as has passed.
constexpr std::uint64_t kNearlyLosesPercent = 50;
constexpr std::uint64_t kTargetLossAlarmS = 24ULL * 3600;
// For a replication link: a bucket and its remote copy. A burst of writes is caught up sooner.
constexpr std::uint64_t kLinkLagsS = 3600;
// For a link between two nodes. Twice as long as a connection with a dead machine still appears to
// be open.
constexpr std::uint64_t kLinkMissingS = 10;

// Leaders of all releases report these operator mistakes as plain-text notes, so they are
// recognized by their wording. The advice at the end of a note is dropped, because the alarm's kind
// has it.
struct NoteOfMistake {
    AlarmId id;
    std::string_view words;
    std::string_view advice_begins;
};
constexpr std::string_view kRunsTwiceWords = " runs twice";
constexpr NoteOfMistake kNotesOfMistakes[] = {
    {AlarmId::kTwoClusters, "TWO CLUSTERS: ", ". Stop all clients"},
    {AlarmId::kNodeRunsTwice, kRunsTwiceWords, ": one of the processes"},
    {AlarmId::kRootKeyDiffers, " another key pair of root ", ": give all nodes"},
    {AlarmId::kMetadataDiffers, " differs, and there is no majority", ": please report"},
    {AlarmId::kNodeRolledBack, " was set back in time", ". "},
};

const NoteOfMistake* mistake_in(std::string_view note) {
    for (const NoteOfMistake& mistake : kNotesOfMistakes) {
        if (note.contains(mistake.words)) return &mistake;
    }
    return nullptr;
}

// These two texts also come from other nodes without a code.
bool says_node_runs_twice(std::string_view text) { return text.contains(kRunsTwiceWords); }
bool says_count_has_failed(std::string_view text) {
    return text.starts_with(hamster::cluster::kCountHasFailed);
}

void raise_for_notes(const std::vector<std::string>& notes, Alarms* alarms) {
    for (const std::string& note : notes) {
        const NoteOfMistake* const mistake = mistake_in(note);
        if (mistake == nullptr) continue;
        const bool names_node = mistake->id == AlarmId::kNodeRunsTwice;
        alarms->raise(mistake->id, names_node ? note.substr(0, note.find(kRunsTwiceWords)) : "",
                      note.substr(0, note.find(mistake->advice_begins)));
    }
}

// Whether the member has just joined, has not responded yet, and has neither a vote nor shards.
bool is_arriving(const MemberStatus& member) {
    return member.silent_ms == 0 && member.role != MemberRole::kVoter && member.slots == 0 &&
           member.slots_pending == 0 && member.seconds_since_join.value_or(0) < kArrivesWithinS;
}

bool is_missed(const MemberStatus& member) { return member.is_down() && !is_arriving(member); }

// The end of the alarm's text for a member that is down. Empty if no running node replaces it.
std::string replacement_text(const LeaderView& cluster, const MemberStatus& member) {
    for (const MemberStatus& other : cluster.members) {
        if (other.replaces != member.node || other.is_down()) continue;
        return fmt::format(". {} is replacing it already: wait until it has left", other.node);
    }
    return {};
}

bool stops(const LeaderView& cluster, const std::string& node) {
    const auto member = std::ranges::find(cluster.members, node, &MemberStatus::node);
    return member != cluster.members.end() && !member->is_down() &&
           member->not_serving == kIsStopping;
}

std::string missing_link_text(const MissingLink& link) {
    if (link.error.empty()) return fmt::format("{} has not yet reached {}", link.from, link.to);
    // The error begins with the address, which the text has already.
    const std::size_t last = link.error.rfind(link.address + ": ");
    const std::size_t point = last == std::string::npos ? 0 : last + link.address.size() + 2;
    return fmt::format("{} does not reach {} at {}: {}", link.from, link.to, link.address,
                       link.error.substr(point));
}

void raise_for_missing_links(const LeaderView& cluster, Alarms* alarms) {
    // The simulator can inject this bug, to prove that its checks find it.
    if (base::simulator_injects(base::Bug::kWellIgnoresLinks)) return;
    for (const MissingLink& link : cluster.missing_links) {
        if (link.seconds < kLinkMissingS || stops(cluster, link.from) || stops(cluster, link.to)) {
            continue;
        }
        alarms->raise(AlarmId::kLinkMissing, fmt::format("{} to {}", link.from, link.to),
                      missing_link_text(link));
    }
}

// The end of the text of an alarm about objects. Empty if all members are up, and so are all disks
// that hold shards.
std::string who_is_down_text(const LeaderView& cluster) {
    std::vector<std::string> names;
    for (const MemberStatus& member : cluster.members) {
        if (is_missed(member)) names.push_back(member.node);
        for (const DiskStatus& disk : member.disks) {
            if (member.has_several_disks() && disk.is_out() && !disk.is_empty())
                names.push_back(disk.disk);
        }
    }
    if (names.empty()) return {};
    return fmt::format(", while {} {} down", fmt::join(names, ", "),
                       names.size() == 1 ? "is" : "are");
}

void raise_for_member(const LeaderView& cluster, const MemberStatus& member, Alarms* alarms) {
    if (is_missed(member)) {
        const std::string since =
            member.silent_ms == 0 ? "the leader has no report from it yet"
                                  : "silent for " + base::duration_text(member.silent_ms / 1000);
        alarms->raise(
            AlarmId::kNodeDown, member.node,
            fmt::format("{} is down: {}{}", member.node, since, replacement_text(cluster, member)));
    }
    const bool had_time = member.uptime_seconds.value_or(0) >= kArrivesWithinS;
    if (!member.is_down() && member.trouble.empty() && had_time && member.lag >= kBehindEntries) {
        alarms->raise(AlarmId::kNodeBehind, member.node,
                      fmt::format("{} is {} metadata changes behind", member.node, member.lag));
    }
}

// The bytes of objects that have no parity although the current profile (the erasure code's k+m)
// has, or nullopt for none.
std::optional<std::uint64_t> bytes_without_redundancy(const LayoutStatus& layout) {
    if (layout.current.profile.ends_with("+0")) return std::nullopt;
    std::optional<std::uint64_t> bytes;
    for (const StoredInProfile& stored : layout.stored) {
        if (stored.blobs > 0 && stored.profile.ends_with("+0")) {
            bytes = bytes.value_or(0) + stored.bytes;
        }
    }
    return bytes;
}

// A blob with parity must be durable on at least two disks before it is acknowledged. A node
// without any working disk has an alarm of its own.
bool has_one_disk_for_uploads(const LeaderView& cluster, const LayoutStatus& layout) {
    std::ptrdiff_t out = 0;
    std::ptrdiff_t all = 0;
    for (const MemberStatus& member : cluster.members) {
        const std::ptrdiff_t disks = std::max<std::ptrdiff_t>(std::ssize(member.disks), 1);
        out += is_missed(member) ? disks : std::ranges::count_if(member.disks, &DiskStatus::is_out);
        all += disks;
    }
    return out > 0 && all - out == 1 && !layout.current.profile.ends_with("+0");
}

// With two copies, an upload needs both slots of some partition. A node that is alone in one of two
// zones has one slot of every partition, so none is whole while that node is down.
bool lacks_second_copy_everywhere(const LeaderView& cluster, const LayoutStatus& layout) {
    std::uint64_t slots = 0;
    for (const MemberStatus& member : cluster.members) slots += member.slots;
    const auto is_needed_by_all = [](const MemberStatus& member) {
        return is_missed(member) && member.slots == base::partitions();
    };
    return layout.current.profile == "1+1" && slots == 2ULL * base::partitions() &&
           std::ranges::any_of(cluster.members, is_needed_by_all);
}

void raise_for_layout(const LeaderView& cluster, const LayoutStatus& layout, Alarms* alarms) {
    if (has_one_disk_for_uploads(cluster, layout) ||
        lacks_second_copy_everywhere(cluster, layout)) {
        alarms->raise(AlarmId::kUploadsFail, "", "uploads fail" + who_is_down_text(cluster));
    }
    if (const auto bytes = bytes_without_redundancy(layout)) {
        alarms->raise(
            AlarmId::kObjectsWithoutRedundancy, "",
            fmt::format(
                "{} in older objects are on one disk only, and are being rewritten with redundancy",
                base::bytes_text(*bytes)));
    }
    // The layout also waits for other things, which end by themselves or have their own alarm.
    if (says_too_few_failure_domains(layout.hindrance)) {
        alarms->raise(AlarmId::kLayoutStuck, "",
                      layout.hindrance.substr(0, layout.hindrance.find(':')));
    }
    const auto is_idle = [](const MemberStatus& member) {
        return !member.is_down() && member.vitals &&
               member.vitals->lacking_seconds >= kRepairStuckS;
    };
    if (layout.degraded && std::ranges::all_of(cluster.members, is_idle)) {
        alarms->raise(AlarmId::kRepairStuck, "",
                      "objects lack shards, and no shard has been rebuilt for an hour");
    }
}

// Detects real loss during a move. Shards in transit do not count as missing, but those that a
// write has skipped do.
bool has_lost_shards(const MemberStatus& member) {
    const RepairStatus repair = member.repair.value_or(RepairStatus{});
    const bool can_be_of_writes = repair.missing.shards < kManyMissingInAMove.shards &&
                                  repair.missing.bytes < kManyMissingInAMove.bytes;
    // A shard that a read has not found at its new place counts as damaged, with no bytes.
    return repair.damaged.bytes > 0 || repair.beyond_repair > 0 ||
           (repair.missing.shards >= kManyMissingShards && !can_be_of_writes);
}

// A slot (one shard position in a placement group) moves only if it has a source; one that a wider
// profile adds has none. So if more slots move than are pending at the members, some source is no
// member, as after `remove -lost`.
bool moves_from_removed_node(const LeaderView& cluster) {
    std::uint64_t pending = 0;
    for (const MemberStatus& member : cluster.members) pending += member.slots_pending;
    return cluster.layout && cluster.layout->slots_moving > pending;
}

bool lacks_a_holder(const LeaderView& cluster) {
    return !who_is_down_text(cluster).empty() || moves_from_removed_node(cluster);
}

// While shards move, the counts assume the worst case. Alarms trust it only if a node or shards are
// also missing. Without a move, a worst case comes from the lost or damaged shards that nodes
// report, and is always trusted.
bool is_believed(const LeaderView& cluster, const DurabilityCounts& counts) {
    const bool hands_over = std::ranges::any_of(
        cluster.members, [](const MemberStatus& member) { return member.slots_pending > 0; });
    return !counts.worst_case || !hands_over || lacks_a_holder(cluster) ||
           std::ranges::any_of(cluster.members, has_lost_shards);
}

std::string objects_or_parts(const StoredAmount& amount) {
    return base::count_text(amount.objects, "object") +
           (amount.objects == 1 ? " or part" : " or parts");
}

void raise_for_durability(const LeaderView& cluster, const DurabilityCounts& counts,
                          Alarms* alarms) {
    if (!is_believed(cluster, counts)) return;
    const auto raise = [&](AlarmId id, const StoredAmount& amount, std::string_view predicate) {
        if (amount.objects == 0) return;
        alarms->raise(
            id, "",
            fmt::format("{}{} ({}) {}", counts.worst_case ? "up to " : "", objects_or_parts(amount),
                        base::bytes_text(amount.bytes), predicate));
    };
    raise(AlarmId::kObjectsUnreadable, counts.unreadable,
          "cannot be read now" + who_is_down_text(cluster));
    // Objects that are still being rewritten with parity have an alarm of their own.
    const bool is_growing =
        !lacks_a_holder(cluster) && cluster.layout && bytes_without_redundancy(*cluster.layout);
    const auto is_at_risk = [is_growing](const DomainDurability& domain) {
        return domain.planned > 0 && !domain.survives.empty() && domain.survives[0].objects > 0 &&
               !is_growing;
    };
    if (counts.disks && is_at_risk(*counts.disks)) {
        raise(AlarmId::kObjectsAtRisk, counts.disks->survives.front(),
              "would not survive the loss of one more disk");
    } else if (is_at_risk(counts.nodes)) {
        raise(AlarmId::kObjectsAtRisk, counts.nodes.survives.front(),
              "would not survive the loss of one more node");
    }
}

// The alarms about clones: a store that runs from copied files or from a backup, a diverged copy of
// the metadata (second history), and two senders of replicas that have one cluster id.
void raise_for_copies(const NodeStatus& here, Alarms* alarms) {
    if (here.copy && !here.copy->held_back.empty()) {
        alarms->raise(AlarmId::kStoreIsCopy, "",
                      fmt::format("this store runs from a copy of its files, and holds back: {}",
                                  fmt::join(here.copy->held_back, ", ")));
    }
    if (const std::string text = held_back_text(here.restored_senders); !text.empty()) {
        alarms->raise(AlarmId::kStoreIsCopy, "restore", text);
    }
    if (here.copy && here.copy->isolated && !here.ready) {
        alarms->raise(AlarmId::kStoreIsCopy, "",
                      here.node + " is an isolated copy, and talks only to other ones");
    }
    for (const HistoryNotice& one : here.second_histories) {
        if (one.summary.empty()) continue;
        alarms->raise(
            AlarmId::kSecondHistory, one.node,
            fmt::format("{} has a second history in {}: {}", one.node, one.path, one.summary));
    }
    for (const SecondSender& one : here.second_senders) {
        alarms->raise(
            AlarmId::kSecondSender, one.peer,
            one.is_this_store
                ? fmt::format(
                      "the cluster {} refuses the replicas of this store: it has received replicas "
                      "from another one with the same id",
                      one.peer)
                : fmt::format("two stores send replicas as the cluster {}, and one is refused",
                              one.peer));
    }
}

void raise_for_backup(const BackupStatus& backup, Alarms* alarms) {
    std::vector<std::string> flaws;
    if (backup.objects_rewritten) {
        flaws.push_back("no longer fits: it cannot restore objects that were rewritten since " +
                        *backup.objects_rewritten);
    }
    if (backup.master_key_changed) {
        flaws.push_back("needs the master key that was replaced at " + *backup.master_key_changed);
    }
    if (backup.secret_changed) {
        flaws.push_back(fmt::format(
            "needs the cluster secret that was replaced at {}: keep cluster.secret.past",
            *backup.secret_changed));
    }
    if (flaws.empty()) return;
    alarms->raise(AlarmId::kBackupOutdated, "",
                  fmt::format("the newest backup of the metadata {}", fmt::join(flaws, "; it ")));
}

void raise_for_target(const TargetStatus& target, Alarms* alarms) {
    const bool is_export = target.name == meta::kAuditExport;
    const std::string who = is_export ? "the audit export" : "the webhook " + target.name;
    const std::string_view what = is_export ? "record" : "event";
    if (const auto ago = target.seconds_since_loss; ago && *ago < kTargetLossAlarmS) {
        alarms->raise(AlarmId::kTargetHasLost, target.name,
                      fmt::format("{} has lost {}, the last {} ago", who,
                                  base::count_text(target.lost, what), base::duration_text(*ago)));
    }
    if (target.feed_percent >= kNearlyLosesPercent) {
        alarms->raise(AlarmId::kTargetNearlyLoses, target.name,
                      fmt::format("{} is behind by {} and {} % of the feed's size", who,
                                  base::count_text(target.waiting, what), target.feed_percent));
    }
    if (target.failing_seconds >= kTargetFailingS) {
        alarms->raise(AlarmId::kTargetFailing, target.name,
                      fmt::format("{} has been failing for {}: {}", who,
                                  base::duration_text(target.failing_seconds), target.error));
    }
}

void raise_for_flood(const FeedFlood& flood, Alarms* alarms) {
    if (flood.seconds_ago >= meta::kFloodAlarmMs / 1000) return;
    std::vector<std::string> users = flood.users;
    std::ranges::replace(users, std::string(), std::string("(no user)"));
    alarms->raise(
        AlarmId::kAuditLogFlooded, "",
        fmt::format("changes by {} flooded the audit log {} ago: it reaches back only to {}",
                    fmt::join(users, ", "), base::duration_text(flood.seconds_ago),
                    flood.reaches_to));
}

void raise_for_link(const LinkStatus& link, Alarms* alarms) {
    const std::string name = link.name();
    if (link.failing_seconds >= kTargetFailingS) {
        alarms->raise(AlarmId::kReplicationFailing, name,
                      fmt::format("the replication of {} has been failing for {}: {}", name,
                                  base::duration_text(link.failing_seconds), link.error));
    } else if (link.lag_seconds >= kLinkLagsS) {
        alarms->raise(AlarmId::kReplicationLags, name,
                      fmt::format("the replication of {} is behind by {}, {} and {}", name,
                                  base::duration_text(link.lag_seconds),
                                  base::count_text(link.pending, "version"),
                                  base::bytes_text(link.pending_bytes)));
    }
    if (link.differences > 0) {
        alarms->raise(AlarmId::kReplicationDiffers, name,
                      fmt::format("the last comparison of {} has found {}", name,
                                  base::count_text(link.differences, "difference")));
    } else if (link.needs_comparison) {
        alarms->raise(
            AlarmId::kReplicationDiffers, name,
            fmt::format(
                "a change could not be replicated from {}, so the remote may serve other objects",
                name));
    }
    if (link.failed > 0) {
        alarms->raise(AlarmId::kReplicationRefused, name,
                      fmt::format("the replication of {} cannot copy {}", name,
                                  base::count_text(link.failed, "version")));
    }
}

// A protected bucket keeps the old versions of recent days, its undo window. Each has its own
// alarm, so that one which was silenced does not cover another.
void raise_for_undo_windows(const UndoWindowSurvey& windows, Alarms* alarms) {
    for (const std::string& bucket : windows.refuse_pruning) {
        alarms->raise(AlarmId::kPruningRefused, bucket,
                      fmt::format("bucket {} is protected, and keeps refusing deletes of current "
                                  "versions by their version ID",
                                  bucket));
    }
    for (const ShrinkingWindow& one : windows.first_shrinking) {
        const std::string change =
            one.next_days == 0 ? "ends" : "shrinks to " + meta::days_text(one.next_days);
        alarms->raise(AlarmId::kProtectionShrinks, one.bucket,
                      fmt::format("the undo window of bucket {0} {1} at {2}; `hamster protect {0} "
                                  "-days {3}` cancels that",
                                  one.bucket, change, one.next_at, one.days));
    }
    const std::uint64_t named = windows.first_shrinking.size();
    if (windows.shrinking <= named) return;
    alarms->raise(AlarmId::kProtectionShrinks, "",
                  fmt::format("the undo windows of {} buckets are to shrink or end; `hamster "
                              "usage` shows all of them",
                              windows.shrinking));
}

void raise_for_expected_writes(const WriteSurvey& writes, Alarms* alarms) {
    for (const ExpectingBucket& bucket : writes.due_first) {
        if (!bucket.is_overdue) continue;
        alarms->raise(AlarmId::kWriteOverdue, bucket.name,
                      fmt::format("the bucket {} has had no write for {}, and expects one every {}",
                                  bucket.name, write_age_text(bucket.waited_s),
                                  write_age_text(bucket.every_s)));
    }
    if (writes.overdue <= writes.due_first.size()) return;
    alarms->raise(AlarmId::kWriteOverdue, "",
                  fmt::format("the writes of {} buckets are overdue; `hamster bucket list` shows "
                              "all of them",
                              writes.overdue));
}

}  // namespace

void raise_for_cluster(const LeaderView& cluster, Alarms* alarms) {
    for (const MemberStatus& member : cluster.members) raise_for_member(cluster, member, alarms);
    raise_for_missing_links(cluster, alarms);
    if (cluster.layout) raise_for_layout(cluster, *cluster.layout, alarms);
    if (cluster.durability && cluster.durability->counts) {
        raise_for_durability(cluster, *cluster.durability->counts, alarms);
    }
    if (!cluster.key_difference.empty()) {
        alarms->raise(AlarmId::kMasterKeysDiffer, "", cluster.key_difference);
    }
    raise_for_notes(cluster.notes, alarms);
}

std::string first_unhealthy_text(const LeaderView& cluster, const std::string& self) {
    for (const MemberStatus& member : cluster.members) {
        if (is_missed(member)) continue;
        if (member.is_down() || !member.uptime_seconds) {
            return fmt::format("the leader has no report from {} yet", member.node);
        }
        const bool has_alarm = member.vitals && !member.vitals->not_ready.empty();
        const std::string why = member.not_serving.value_or("");
        if (!why.empty() && !has_alarm && member.node != self) {
            return fmt::format("{} is not ready: {}", member.node, why);
        }
        if (std::string disk = unsettled_disk_text(member); !disk.empty()) return disk;
        if (const auto left = member.repair ? member.repair->unchecked_percent : 0; left > 0) {
            return fmt::format("{} is still checking its shards: {} % are left", member.node, left);
        }
    }
    for (const MissingLink& link : cluster.missing_links) {
        const auto to = std::ranges::find(cluster.members, link.to, &MemberStatus::node);
        const bool is_up = to != cluster.members.end() && !to->is_down();
        if (is_up && link.seconds < kLinkMissingS) return missing_link_text(link);
    }
    return {};
}

std::string why_risk_is_unknown(const LeaderView& cluster) {
    if (!cluster.durability) return {};
    if (const auto& counts = cluster.durability->counts) {
        const auto is_moving = [](const MemberStatus& member) { return member.slots_pending > 0; };
        if (counts->worst_case && std::ranges::none_of(cluster.members, is_moving)) {
            return "a node cannot say which of its shards it has";
        }
        if (counts->unreadable.objects == 0 || is_believed(cluster, *counts)) return {};
        return fmt::format("shards are moving, and up to {} may not be readable now",
                           objects_or_parts(counts->unreadable));
    }
    std::string why = cluster.durability->unknown.value_or("");
    if (says_count_has_failed(why)) return why;
    for (const MemberStatus& member : cluster.members) {
        const RepairStatus repair = member.repair.value_or(RepairStatus{});
        if (member.is_down() || (repair.missing.shards == 0 && repair.damaged.shards == 0))
            continue;
        return fmt::format("{} repairs shards, and what the objects survive is not known: {}",
                           member.node, why);
    }
    return why;
}

std::vector<AlarmId> uncounted_alarms(const LeaderView& cluster) {
    if (!cluster.durability || cluster.durability->counts) return {};
    return {AlarmId::kObjectsUnreadable, AlarmId::kObjectsAtRisk};
}

void keep_while_uncounted(const LeaderView& cluster, const std::vector<Alarm>& active_alarms,
                          Alarms* alarms) {
    for (const AlarmId id : uncounted_alarms(cluster)) {
        const std::string_view name = name_of_alarm(id);
        for (const Alarm& alarm : active_alarms) {
            if (alarm.name == name) alarms->raise(id, alarm.subject, alarm.text);
        }
    }
}

void raise_for_metadata(const NodeStatus& here, Alarms* alarms) {
    raise_for_copies(here, alarms);
    raise_for_undo_windows(here.undo_windows, alarms);
    if (here.dates_seconds_ahead >= meta::kDateToleranceMs / 1000) {
        alarms->raise(AlarmId::kDatesAhead, "",
                      "the store's dates are ahead of its clocks by " +
                          base::duration_text(here.dates_seconds_ahead));
    }
    if (here.lock_seconds_behind >= kLeapAlarmS) {
        alarms->raise(
            AlarmId::kClockLeapt, "",
            "the clocks leapt forward, or all machines were off: locks have not counted " +
                base::duration_text(here.lock_seconds_behind));
    }
    if (const HeldBuckets& held = here.held_buckets; held.count > 0) {
        const std::size_t named = std::min(held.first.size(), kHeldBucketsInText);
        alarms->raise(
            AlarmId::kBucketsHeld, "",
            fmt::format("buckets are held because the metadata went back: {}{}",
                        fmt::join(std::span(held.first).first(named), ", "),
                        held.count > named ? fmt::format(" and {} more", held.count - named) : ""));
    }
    for (const NearlyFullQuota& quota : here.nearly_full_quotas) {
        const std::string share =
            quota.resource != "objects"
                ? fmt::format("{} of the {}{}", base::bytes_text(quota.used),
                              base::bytes_text(quota.limit),
                              quota.resource == "bytes" ? "" : " for metadata")
                : fmt::format("{} of the {} {}", quota.used, quota.limit, quota.resource);
        alarms->raise(
            AlarmId::kQuotaNearlyFull, quota.name,
            fmt::format("{} {} has {} that its quota allows", quota.of, quota.name, share),
            quota.used >= quota.limit);
    }
    // Clients cannot write to a second site. The site that takes their writes raises this alarm.
    if (!here.site || !here.site->read_only)
        raise_for_expected_writes(here.expected_writes, alarms);
    if (here.flood) raise_for_flood(*here.flood, alarms);
    for (const TargetStatus& target : here.targets) raise_for_target(target, alarms);
    if (here.site) raise_for_site(*here.site, alarms);
    for (const LinkStatus& link : here.links) {
        // One alarm about the second (replica) site stands for those of all its buckets.
        const bool is_told = here.site && here.site->is_silent && link.remote == here.site->remote;
        if (!is_told && !is_remote_held_back(here.restored_senders, link.remote))
            raise_for_link(link, alarms);
    }
    if (here.failed_import != 0) {
        alarms->raise(AlarmId::kImportFailed, "",
                      fmt::format("import {} has failed", here.failed_import));
    }
    for (const UnfinishedRestore& restore : here.unfinished_restores) {
        alarms->raise(AlarmId::kRestoreUnfinished, restore.id.substr(0, 8), text_of(restore));
    }
    if (here.metadata_backup) raise_for_backup(*here.metadata_backup, alarms);
    for (const BackupInfo& info : here.backups) raise_for_backup_plan(info, alarms);
}

void raise_without_leader(const MemberStatus& self, const std::string& why,
                          const std::vector<std::string>& notes, Alarms* alarms) {
    raise_for_notes(notes, alarms);
    if (says_node_runs_twice(why)) {
        alarms->raise(AlarmId::kNodeRunsTwice, "", why);
    } else if (self.vitals && !self.vitals->not_ready.empty()) {
        alarms->raise(AlarmId::kNoLeader, self.node, why);
    }
}

bool stored_objects_fit(const LeaderView& cluster) {
    const std::optional<LayoutStatus>& layout = cluster.layout;
    if (!layout || layout->stored.empty()) return false;
    std::size_t disks = 0;
    for (const MemberStatus& member : cluster.members) {
        if (member.is_down() || member.leaving) continue;
        if (member.disks.empty()) ++disks;  // a member that lists no disks has one
        for (const DiskStatus& disk : member.disks) {
            if (!disk.is_out()) ++disks;
        }
    }
    return std::ranges::all_of(layout->stored, [disks](const StoredInProfile& stored) {
        const auto profile = placement::parse_profile(stored.profile);
        return stored.blobs == 0 || (profile && profile->width() <= disks);
    });
}

bool is_alarm_note(std::string_view note) { return mistake_in(note) != nullptr; }

}  // namespace hamster::admin
