// The disks of this node, as the status, the alarms and the verbs need them. The node implements
// it, also for one disk. Control loop. Only what returns a task may wait for a device.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/disk_id.h"
#include "proto/cluster.pb.h"
#include "runtime/drives.h"
#include "shards/store.h"

namespace hamster::admin {

class DiskControl {
  public:
    // Of the disks that are in use.
    struct Sums {
        shards::Stats stats;
        Result<runtime::DiskSpace> space;  // a file system that several disks share counts once
        bool is_full = false;              // writes are refused for lack of space
        // These two are as disks::Watch's, and make the whole node count as sick. So with several
        // disks they are empty as long as one of them is well.
        std::string failure;
        std::string degraded;
    };
    // What the scrub knows of the log, the checkpoints and the secrets.
    struct FileDamage {
        std::uint64_t found = 0;           // damaged files since the start
        std::set<std::string> unrepaired;  // the paths of those that have no intact copy now
        std::string failure;  // why the last pass has not left all intact; empty: it has

        [[nodiscard]] std::string unrepaired_text() const {
            if (unrepaired.empty()) return {};
            return *unrepaired.begin() + (unrepaired.size() > 1 ? " and other files are" : " is") +
                   " damaged, and not replaced yet";
        }
    };
    struct NewDisk {
        std::string path;  // absolute
        std::optional<base::DiskId> replaces;
        bool may_share_device = false;  // as -same-device of `serve`, which counts too
    };

    virtual ~DiskControl() = default;

    [[nodiscard]] virtual Sums sums() const = 0;
    // Since the disk was last opened. Nullopt: it is not in use.
    [[nodiscard]] virtual std::optional<shards::Stats> stats_of(base::DiskId disk) const = 0;
    // By number; also those that are out of use, and a single one. Of `repair` only `held` is set.
    [[nodiscard]] virtual std::vector<proto::DiskHealth> health() const = 0;
    // Nullopt: the node has only the disk with which it began, and no fast directory.
    [[nodiscard]] virtual std::optional<proto::MirrorHealth> mirrors() const = 0;
    [[nodiscard]] virtual const FileDamage& file_damage() const = 0;

    // What the command line names as disks; absolute.
    [[nodiscard]] virtual std::vector<std::string> named_paths() const = 0;
    // Null: this node cannot take further disks.
    virtual runtime::Drives* drives() = 0;

    // Makes an empty directory a disk, and returns its row once that is committed. The caller has
    // checked the level, and that `replaces` is a disk of this node. Errors say what to do.
    virtual runtime::Task<Result<proto::Disk>> add(NewDisk disk) = 0;
    // As disks::Watch::accept(). A disk that is out of use is tried again now; the error says why
    // it stays out.
    virtual runtime::Task<Result<void>> accept(base::DiskId disk) = 0;
};

}  // namespace hamster::admin
