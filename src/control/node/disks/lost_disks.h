// Offline operations for a stopped node that has too few of its disks to start. Such a node refuses
// to start because the remaining disks could hold an outdated Raft log and vote. The operator can
// accept that as a disaster recovery (`hamster recover -lost-disks`), or in a single-node cluster
// vouch for the remaining disks and replace a missing one (`hamster disk replace`). Runs on the
// control event loop. A `Drive` is the handle of an open disk.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "disks/disk_set.h"
#include "node/service.h"
#include "proto/label.pb.h"

namespace hamster::node {

// Whether a start has failed because the remaining disks could be stale.
bool has_too_few_disks(const Error& error);

// What the remaining disk with the newest label knows. A label is the file by which a node
// recognizes one of its disks. It has the `record`, the list of all of them.
struct RemainingDisks {
    std::shared_ptr<runtime::Drive> drive;
    std::optional<proto::SetRecord> record;       // a node with one directory has none
    std::map<base::NodeId, proto::Node> members;  // empty if it was never in a cluster
    bool has_disk_of_lone_node = false;           // some disk is from before the node had a cluster
    // The node was isolated to test a clone (Options::is_isolated).
    bool is_isolated = false;
    std::uint64_t last_used_ms = 0;  // a node that writes renews its labels each minute
};
// Takes no lock and writes nothing. Returns nullopt if no disk can be read.
runtime::Task<std::optional<RemainingDisks>> inspect_remaining_disks(DiskOptions options);

struct UnusablePaths {
    std::vector<std::string> missing;  // a disk of the node should be there, and none can be read
    std::vector<std::string> read_only;
};
// It tries a write on each disk of the node that no other process has locked.
runtime::Task<UnusablePaths> find_unusable_paths(DiskOptions options);

// Returns the reason for which the remaining disks do not suffice. Fails if they do, or if
// accept_lost_disks() would not help.
runtime::Task<Result<Reason>> check_lost_disks(Process process, DiskOptions options);
// `hamster recover -lost-disks`: the next start goes on with the remaining disks, as a recovery.
runtime::Task<Result<void>> accept_lost_disks(Process process, Options options);

struct MissingDisk {
    std::uint32_t number = 0;
    std::string path;
    std::uint64_t others_last_used_ms = 0;
};
// Finds the missing disk with this name or path. Returns kUnavailable if the node has enough disks,
// and so must be running for a replacement. Any other error says why replace_missing_disk() cannot
// help.
runtime::Task<Result<MissingDisk>> find_missing_disk(Process process, DiskOptions options,
                                                     std::string name);
// Implements `hamster disk replace` in a single-node cluster. The operator vouches that the node
// has not run without the remaining disks, so this is no recovery. The next start fills the new
// disk at `path`.
runtime::Task<Result<disks::Member>> replace_missing_disk(Process process, DiskOptions options,
                                                          std::uint32_t number, std::string path);

}  // namespace hamster::node
