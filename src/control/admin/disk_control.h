// The interface through which the status, the alarms and the `hamster disk` subcommands inspect and
// change the disks of this node. A disk is a directory that the node stores in; its device, or
// drive, is the hardware below it. The node implements the interface, also when it has only one
// disk. Call it on the control event loop. Only the methods that return a task may wait for a
// device; the others never block.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/disk_id.h"
#include "proto/cluster.pb.h"
#include "proto/objects.pb.h"
#include "runtime/drives.h"
#include "shards/store.h"

namespace hamster::admin {

class DiskControl {
  public:
    // Totals over the disks that are in use.
    struct Sums {
        shards::Stats stats;
        Result<runtime::DiskSpace> space;  // a file system that several disks share counts once
        bool is_full = false;              // writes are refused for lack of space
        // Why the disks count as failed or degraded, as disks::HealthMonitor reports it. Either
        // text marks the whole node as unhealthy, so with several disks both stay empty while one
        // disk is healthy.
        std::string failure;
        std::string degraded;
        // What their file systems lack, and which files stay open to all users. Empty: nothing.
        std::string unfit;
    };
    // What the scrub has found in the files of the Raft log, the checkpoints and the secrets.
    struct FileDamage {
        std::uint64_t found = 0;           // damaged files since the start
        std::set<std::string> unrepaired;  // the paths of those that have no intact copy now
        std::string failure;               // why the last pass left damage; empty if it left none

        [[nodiscard]] std::string unrepaired_text() const {
            if (unrepaired.empty()) return {};
            return *unrepaired.begin() + (unrepaired.size() > 1 ? " and other files are" : " is") +
                   " damaged, and not replaced yet";
        }
    };
    struct NewDisk {
        std::string path;  // absolute
        std::optional<base::DiskId> replaces;
        bool may_share_device = false;  // as -same-device of `serve`; either one allows it
    };

    virtual ~DiskControl() = default;

    [[nodiscard]] virtual Sums sums() const = 0;
    // Statistics since the disk was last opened. Returns nullopt if it is not in use.
    [[nodiscard]] virtual std::optional<shards::Stats> stats_of(base::DiskId disk) const = 0;
    // Whether the disk is out of use only because some of its segment files are missing.
    [[nodiscard]] virtual bool lacks_segments(base::DiskId disk) const = 0;
    // Returns all disks ordered by number, including those out of use and a node's only disk. In
    // the `repair` field, only `held` is set.
    [[nodiscard]] virtual std::vector<proto::DiskHealth> health() const = 0;
    // Returns the state of the copies of the metadata on this node's disks, or nullopt if the node
    // has only its original disk and no fast directory (a directory on an SSD for data that can be
    // rebuilt).
    [[nodiscard]] virtual std::optional<proto::MirrorHealth> mirrors() const = 0;
    [[nodiscard]] virtual const FileDamage& file_damage() const = 0;
    // The faults that the alarms count, as the disk stores them with its next probe. Both do
    // nothing for a disk that is not in use.
    using Faults = std::vector<proto::DiskRecord::RecentFaults>;
    [[nodiscard]] virtual Faults recent_faults_of(base::DiskId disk) const = 0;
    virtual void keep_recent_faults(base::DiskId disk, const Faults& faults) = 0;

    // Returns the absolute disk paths that were given on the command line.
    [[nodiscard]] virtual std::vector<std::string> named_paths() const = 0;
    // Returns null if this node cannot take further disks.
    virtual runtime::Drives* drives() = 0;

    // Turns an empty directory into a disk, and returns its metadata row once that is committed.
    // The caller has checked that `replaces` is a disk of this
    // node. Error texts tell the operator what to do.
    virtual runtime::Task<Result<proto::Disk>> add(NewDisk disk) = 0;
    // Overrules the verdict that a disk is dying, as disks::HealthMonitor::accept() does. A disk
    // that is out of use is retried now; the error says why it stays out.
    virtual runtime::Task<Result<void>> accept(base::DiskId disk) = 0;
};

}  // namespace hamster::admin
