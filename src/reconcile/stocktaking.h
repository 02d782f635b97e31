// Tells repair of damage that no reader has met since the start:
// - what the shard store has found by itself,
// - what was known before the start, from the file `damaged`,
// - on a node without a layout, the shards that are gone from its index. With a layout the walk
//   finds these.
// Control loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "reconcile/context.h"
#include "reconcile/walker.h"

namespace hamster::reconcile {

class Stocktaking {
  public:
    Stocktaking(const DiskContext* context, Walker* walker) : context_(context), walker_(walker) {}

    [[nodiscard]] jobs::Spec job();
    // Of the blobs whose shards it is looking for.
    [[nodiscard]] std::uint32_t unchecked_percent() const;

  private:
    jobs::Step step();
    jobs::Step take_stock();
    runtime::Task<Result<std::vector<shards::ShardId>>> next_absent();
    runtime::Task<void> resign();
    runtime::Task<void> recall();
    runtime::Task<Result<void>> remember();

    const DiskContext* context_;
    Walker* walker_;
    bool has_recalled_ = false;
    bool is_counted_ = false;
    bool has_begun_ = false;       // on more than the walker's sample
    std::uint16_t partition_ = 0;  // the first one that is not done
    std::uint16_t compared_ = 0;   // the first one whose sums were not compared
    std::optional<base::BlobId> after_;
    std::string remembered_;  // what the file holds
};

}  // namespace hamster::reconcile
