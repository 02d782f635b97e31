// Computes how many more failures of disks, nodes, hosts and zones the stored blobs (the bytes of
// objects and parts) survive, from the layout (the map of shards to disks), the blob counts and the
// shards that nodes report as missing (docs/adr/0036).
//
// The result is conservative: no blob is counted as safer than the facts prove. While a slot (one
// shard position of a partition, which is a placement group of blobs) moves, a shard may be on the
// new disk or on any of the old ones (its sources), so it counts only while all of these are up.
// The cost depends on the number of partitions, not of blobs. Any thread may call it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cluster/layout/disk_facts.h"
#include "erasure/codec.h"
#include "meta/counts/blob_census.h"
#include "meta/view/view.h"
#include "proto/cluster.pb.h"

namespace hamster::cluster {

// Higher numbers of tolerated failures are reported as these. No erasure profile (k+m) has more
// than three parity shards.
inline constexpr std::uint32_t kMostFailures = 2;
inline constexpr std::uint32_t kMostDiskFailures = 3;

// The prefix of `Durability.unknown` if the rows could not be read. Other nodes match this text.
inline constexpr std::string_view kCountHasFailed = "the leader cannot count the objects: ";

// A disk of a member, as the leader sees it.
struct ShardHolder {
    base::DiskId id;
    std::string host;  // empty: a host of its own
    std::string zone;  // empty: one zone with all others that name none
    bool is_up = false;
    proto::ShardGaps gaps{};  // the shards that the disk lacks
    base::NodeId node = base::node_of_first(id);
    base::DiskId device = id;  // equal for disks that fail together
};

// A blob of which nodes have lost shards.
struct DamagedBlob {
    meta::BlobCount count;    // of this blob alone
    std::uint64_t slots = 0;  // bit i: the shard of slot i is lost or damaged
    bool is_beyond_repair = false;
};

struct DurabilityFacts {
    std::vector<ShardHolder> members;
    meta::BlobCounts counts;  // the damaged blobs are among them
    // add_rows() reads the next four fields from the metadata.
    // the disks of each partition
    std::shared_ptr<const std::vector<meta::PartitionDisks>> places{};
    base::NodeId founder{};  // the first member, which has the blobs from before the first layout
    erasure::Profile profile{};  // of new blobs
    std::map<base::BlobId, DamagedBlob> damaged{};
    // Limits the result, because a blob is useless without its row. Nullopt: every node has one
    // disk, and disk failures are not reported separately.
    std::optional<MetadataMargin> metadata{};
};

// Fills in the fields that come from the metadata; `places` only if it is null. `view`, a read
// snapshot of the metadata, must be from the same moment as the counts. Fails with kCorrupt if a
// row is damaged.
Result<void> add_rows(const meta::View& view, DurabilityFacts* facts);

// Computes the report. Pure.
proto::Durability durability_of(const DurabilityFacts& facts);

// Returns the data that may be readable now, but would not be without the nodes in `gone`. Pure.
proto::Durability::Amount newly_unreadable(DurabilityFacts facts,
                                           const std::set<base::NodeId>& gone);

}  // namespace hamster::cluster
