// Which shard of a blob the metadata expects on a disk, and on which disks shards of a blob may lie
// (docs/adr/0015). Pure; any thread.
#pragma once

#include <optional>
#include <vector>

#include "base/disk_id.h"
#include "meta/schema/layout.h"
#include "objects/peers/exchange.h"
#include "proto/records.pb.h"

namespace hamster::reconcile {

// The shard of a blob that a disk must have.
struct ExpectedShard {
    base::Slot slot;
    // The metadata does not say yet that it is there: FillSlots is to follow.
    bool is_to_fill = false;
    // Other disks have it for this one: it moves. Else it is lost, or was never written.
    bool is_moving = false;
    bool operator==(const ExpectedShard&) const = default;
};

// Nullopt: no slot of the blob is this disk's. `places` is of the blob's partition.
std::optional<ExpectedShard> expected_shard(const proto::Blob& blob,
                                            const meta::PartitionPlaces& places,
                                            const base::DiskId& self, const base::NodeId& founder);

// The same until there is a first layout (version 0): a body is on the disk that took it in, and
// nobody fetches it from there.
std::optional<ExpectedShard> expected_shard_before_layout(const proto::Blob& blob,
                                                          const meta::PartitionPlaces& places,
                                                          const base::DiskId& self,
                                                          const base::NodeId& founder);

// Who has a blob that is not placed. Zeros: this disk, where there are no others; or the row does
// not say it.
base::DiskId holder_of(const proto::Blob& blob, const base::NodeId& founder);

// Whether a disk must keep a shard that it has: it is, or may be, the one that others ask for it.
bool is_needed_at(const base::DiskId& disk, base::Slot slot, const proto::Blob& blob,
                  const meta::PartitionPlaces& places, const base::NodeId& founder);

// Every disk that may have a shard of the blob, also of one that is garbage; each once. The first
// ones are those that are to look after its removal.
std::vector<base::DiskId> homes_of(const proto::Blob& blob, const meta::PartitionPlaces& places,
                                   const base::NodeId& founder);

// All that is there of a blob, for who restores a shard of it. kCorrupt: a shape that cannot be.
Result<objects::BlobPlace> place_of(const base::BlobId& id, const proto::Blob& blob,
                                    const meta::PartitionPlaces& places,
                                    const base::NodeId& founder);

}  // namespace hamster::reconcile
