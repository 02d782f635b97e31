// What one look at a node has found, and the questions about it that need no person. No I/O.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "admin/ops/repair_plan.h"
#include "repair/engine.h"

namespace hamster::repair {

// A problem of the plan, with the whole advice from which its steps were chosen.
struct Problem {
    admin::RepairProblem planned{};
    base::Advice advice{};
    const admin::AlarmKind* kind = nullptr;  // null for a start, and for a later release's alarm

    // It is the same at each look.
    [[nodiscard]] std::string id() const;
    [[nodiscard]] bool is(admin::AlarmId alarm) const;
    // It leaves nothing to repair: time ends it, or it is only about a stale path in the settings,
    // which every replacement of a disk at another path can leave behind.
    [[nodiscard]] bool is_minor() const;
    // What is wrong, as a whole sentence.
    [[nodiscard]] std::string sentence() const;
    // All its steps, as what is left for a person to read.
    [[nodiscard]] NextAction as_next() const;
};

// The work that the store does by itself, such as a rebuild.
struct Backlog {
    std::uint64_t shards = 0;  // to rebuild or to move
    std::uint64_t bytes = 0;
    std::uint64_t other = 0;  // the sum of other numbers that are 0 once the work is done
    auto operator<=>(const Backlog&) const = default;
};

// What is known of the objects that are lost, or that a step gives up.
struct AtStake {
    std::string since{};                 // none was written before this time; ISO 8601, or empty
    std::vector<std::string> buckets{};  // empty: any
    // False if the backup leaves their buckets out, or has not run since they were written.
    [[nodiscard]] bool may_be_in(const admin::BackupInfo& backup) const;
};

struct Findings {
    NodeProcess process{};
    std::optional<admin::Status> status{};
    std::vector<admin::DiskStatus> own_disks{};  // only with a status
    OfflineReport offline{};                     // only for a node that does not start
    std::vector<Problem> problems{};
    std::string not_known{};

    void set_status(admin::Status seen);
    // A disk that only lacks segment files gets the advice for these, which keeps its other shards.
    void set_own_disks(std::vector<admin::DiskStatus> disks);
    void set_obstacle(Reason reason, std::string text);
    [[nodiscard]] admin::RepairPlan plan() const;

    [[nodiscard]] bool is_stopped() const { return process.state == NodeProcess::State::kStopped; }
    [[nodiscard]] bool is_waiting() const { return process.state == NodeProcess::State::kWaiting; }
    [[nodiscard]] bool is_ready() const { return status && status->here.ready; }
    // It is ready, all is known, and only minor problems are left.
    [[nodiscard]] bool is_well() const;
    [[nodiscard]] std::string node() const;
    [[nodiscard]] bool has_leader() const;
    // Empty without a leader.
    [[nodiscard]] std::span<const admin::MemberStatus> members() const;
    [[nodiscard]] bool is_alone() const;
    // False if neither a disk nor the settings say whether the node has a cluster.
    [[nodiscard]] bool knows_whether_alone() const { return !is_stopped() || offline.members > 0; }
    // The members that do not answer. Empty also if this node cannot tell.
    [[nodiscard]] std::vector<std::string> nodes_down() const;
    // Whether the shards of `node` are being rebuilt elsewhere, by a replacement or a drain.
    [[nodiscard]] bool is_being_rebuilt(const std::string& node) const;
    // The disks of this node that cannot be read, and for which no replacement has been named.
    [[nodiscard]] std::vector<DiskName> disks_down() const;
    [[nodiscard]] std::vector<DiskName> read_only_disks() const;
    // Whether a disk of this node is out of use, although most of its shards can be read.
    [[nodiscard]] bool has_disk_lacking_segments() const;
    // Whether another member has a disk that is down, and whose shards are not being rebuilt.
    [[nodiscard]] bool has_disk_down_elsewhere() const;
    [[nodiscard]] const admin::DiskStatus* own_disk(const std::string& name) const;
    [[nodiscard]] Backlog backlog() const;
    // Whether the layout is stuck only on old shards of converted objects, until they are
    // collected.
    [[nodiscard]] bool awaits_collection() const;
    // Sentences about the backups, sites and nodes that may have what a step gives up.
    [[nodiscard]] std::string other_copies_text(const AtStake& stake) const;
};

// Such as "n1/d3 (/mnt/disk3), n1/d4 (/mnt/disk4)".
std::string disks_text(const std::vector<DiskName>& disks);

}  // namespace hamster::repair
