// The sum of the shards of each partition, in memory and in rows of the index. Invariant: while
// are_known(), each is the sum of that partition's rows of shards. Both change in one batch.
//
// An older release changes shards and not their sums. But no shard comes or goes without a change
// in the row of its segment. So one row, the stamp, ties the sums to the rows of the segments.
// Control loop; at a start, any one thread.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "kv/store.h"
#include "shards/store.h"

namespace hamster::shards {

struct SegmentRow;

class PartitionSums {
  public:
    // What one batch changes.
    struct Edit {
        std::map<std::uint16_t, ShardSum> added;
        std::map<std::uint32_t, std::uint64_t> segments;  // their parts of the stamp; 0: dropped
        void add(const ShardInfo& shard);
        void remove(const ShardInfo& shard);
        void put_segment(std::uint32_t id, const SegmentRow& row);
    };

    PartitionSums();
    // Before the first change.
    Result<void> load(const kv::Store& store, const std::map<std::uint32_t, SegmentRow>& segments);
    [[nodiscard]] bool are_known() const { return are_known_; }
    [[nodiscard]] std::uint64_t shards() const;
    [[nodiscard]] ShardSum of(std::uint16_t partition) const;
    // Takes sums that were counted from the rows. The next batch stores them.
    void replace(std::vector<ShardSum> counted);

    void add_to(kv::Batch* batch, Edit* edit) const;
    void note_written(const Edit& edit);

  private:
    [[nodiscard]] std::uint64_t stamp_after(const Edit& edit) const;

    std::vector<ShardSum> sums_;
    std::vector<std::uint16_t> unwritten_;  // partitions
    std::map<std::uint32_t, std::uint64_t> segments_;
    std::uint64_t stamp_ = 0;
    bool are_known_ = false;
    bool is_replaced_ = false;  // since the last batch
};

}  // namespace hamster::shards
