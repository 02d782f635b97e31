// The policy that chooses which of a node's disks hold the metadata mirrors (the copies of the Raft
// log and the checkpoints) and the metadata store. It also computes how many physical devices may
// be missing at the next start. `MirrorMaintainer` carries out its choices. The functions change
// nothing: they only check the free space and the device of each disk.
#pragma once

#include "disks/mirror/disk_quorum.h"

namespace hamster::disks {

struct MirrorPreferences {
    Numbers avoided;                 // the numbers of the disks that are draining or degraded
    std::uint64_t mirror_bytes = 0;  // what a mirror holds
};

// The default number of mirrors for a new node with so many disks: the parity shards of its default
// erasure profile, plus one.
std::uint32_t usual_mirrors(std::size_t disks);
// Whether the disk can take so many bytes, and is not nearly full then.
bool has_room(const AttachedDisk& attached_disk, std::uint64_t bytes);
// Spreads the mirrors over as many devices as possible. After that it prefers, in this order, disks
// with free space, disks that are not avoided, SSDs, and existing mirrors.
AttachedDisks choose_mirrors(AttachedDisks attached_disks, std::size_t count,
                             const MirrorPreferences& preferences);
// Chooses the disk for the metadata store. Returns null if there are no disks.
AttachedDiskPtr choose_store(const AttachedDisks& attached_disks,
                             const MirrorPreferences& preferences);
// Groups the disks by physical device, the largest group first.
std::vector<AttachedDisks> by_device(const AttachedDisks& attached_disks);
// How many devices, whichever they are, may be missing at the next start.
std::uint32_t devices_to_spare(const proto::SetRecord& record, const AttachedDisks& attached_disks);

}  // namespace hamster::disks
