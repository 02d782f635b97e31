// Remembers the disks that recently failed to accept a shard: they were full, failed or hang, or
// their node was unreachable, timed out or is stopping. New bodies avoid them for some seconds if
// there is a choice; reads do not. Local disks can be among them. `PeerHealth` owns it. It is
// thread-safe, and holds its mutex only briefly.
#pragma once

#include <algorithm>
#include <map>
#include <mutex>

#include "base/disk_id.h"
#include "runtime/world.h"

namespace hamster::objects {

class AvoidedDisks {
  public:
    // How long a disk is avoided after a request to it timed out ("stuck"), it was full, it had an
    // I/O error ("failing"), or it was unreachable ("gone").
    static constexpr runtime::Micros kStuck = std::chrono::seconds(5);
    static constexpr runtime::Micros kFull = std::chrono::seconds(10);
    static constexpr runtime::Micros kFailing = std::chrono::seconds(10);
    static constexpr runtime::Micros kGone = std::chrono::seconds(1);
    // For this long a full disk gets nothing, even if there is no other choice. Every node is
    // probed each second, so after this time the disk has room unless it was reported full again.
    static constexpr runtime::Micros kSurelyFull = std::chrono::seconds(3);
    // A stopping node repeats its notice each second.
    static constexpr runtime::Micros kStopping = std::chrono::seconds(5);

    void add_stuck(const base::DiskId& disk, runtime::Time now) {
        const std::lock_guard lock(mutex_);
        disks_[disk].stuck_until = now + kStuck;
    }
    void add_gone(const base::DiskId& disk, runtime::Time now) { add(disk, now + kGone, {}); }
    void add_failing(const base::DiskId& disk, runtime::Time now) {
        add(disk, now + kFailing, {}, now + kFailing);
    }
    void add_full(const base::DiskId& disk, runtime::Time now) {
        add(disk, now + kFull, now + kSurelyFull);
    }
    // Records the latest report of the disk's node. It holds until the node reports otherwise.
    void set_hangs(const base::DiskId& disk, bool hangs) {
        const std::lock_guard lock(mutex_);
        Avoided& it = disks_[disk];
        if (it.hangs && !hangs) it.stuck_until = {};
        it.hangs = hangs;
    }
    void set_stops(const base::NodeId& node, bool stops, runtime::Time now) {
        const std::lock_guard lock(mutex_);
        stops_until_[node] = stops ? now + kStopping : runtime::Time{};
    }
    [[nodiscard]] bool stops(const base::NodeId& node, runtime::Time now) const {
        const std::lock_guard lock(mutex_);
        const auto found = stops_until_.find(node);
        return found != stops_until_.end() && now < found->second;
    }
    // Whether the disk is avoided, for any of the reasons.
    [[nodiscard]] bool has(const base::DiskId& disk, runtime::Time now) const {
        const Avoided it = find(disk);
        return it.hangs || now < std::max(it.until, it.stuck_until);
    }
    [[nodiscard]] bool is_stuck(const base::DiskId& disk, runtime::Time now) const {
        return now < find(disk).stuck_until;
    }
    [[nodiscard]] bool hangs(const base::DiskId& disk) const { return find(disk).hangs; }
    [[nodiscard]] bool is_full(const base::DiskId& disk, runtime::Time now) const {
        return now < find(disk).full_until;
    }
    // Whether the disk has recently failed to store a shard with an I/O error.
    [[nodiscard]] bool is_failing(const base::DiskId& disk, runtime::Time now) const {
        return now < find(disk).failing_until;
    }

  private:
    struct Avoided {
        runtime::Time until{};
        runtime::Time stuck_until{};
        runtime::Time full_until{};
        runtime::Time failing_until{};
        bool hangs = false;
    };
    // Extends the deadlines; it never shortens one.
    void add(const base::DiskId& disk, runtime::Time until, runtime::Time full_until,
             runtime::Time failing_until = {}) {
        const std::lock_guard lock(mutex_);
        Avoided& it = disks_[disk];
        it.until = std::max(it.until, until);
        it.full_until = std::max(it.full_until, full_until);
        it.failing_until = std::max(it.failing_until, failing_until);
    }
    [[nodiscard]] Avoided find(const base::DiskId& disk) const {
        const std::lock_guard lock(mutex_);
        const auto found = disks_.find(disk);
        return found == disks_.end() ? Avoided{} : found->second;
    }

    mutable std::mutex mutex_;
    std::map<base::DiskId, Avoided> disks_;  // of members, so not many
    std::map<base::NodeId, runtime::Time> stops_until_;
};

}  // namespace hamster::objects
