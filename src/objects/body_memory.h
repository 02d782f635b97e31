// The three memory budgets of the data path (budget.h), and how a request waits for room in one.
// Together they bound the memory of bodies on this node, however many clients there are. Any loop.
#pragma once

#include <cstdint>
#include <memory>

#include "base/metrics.h"
#include "base/result.h"
#include "objects/budget.h"
#include "objects/local_node.h"

namespace hamster::objects {

// The least share of a body that streams in, a stripe if that is more: the slice being read, and
// those the shard writer has not yet made durable. Bytes.
inline constexpr std::uint64_t kStreamBytes = 1ULL << 20;
// Slices in the making for other nodes, all together; their requests wait a moment, then fail. A
// share of their own: bodies that wait for another node never hold the memory it waits for. Bytes.
inline constexpr std::uint64_t kServedBytes = 32ULL << 20;
// Slices from which others are rebuilt, all together. A share of their own for the same reason: who
// has a part of a stripe never waits for readers that wait for the rest of theirs. Bytes.
inline constexpr std::uint64_t kRebuildBytes = 64ULL << 20;

class BodyMemory {
  public:
    BodyMemory(const LocalNode* node, base::Metrics* metrics);

    // For the bodies that clients send and fetch: Options::body_memory_bytes.
    [[nodiscard]] const std::shared_ptr<MemoryBudget>& bodies() const { return bodies_; }
    // For slices that other nodes ask for.
    [[nodiscard]] const std::shared_ptr<MemoryBudget>& served() const { return served_; }
    // For slices from which a reader rebuilds others.
    [[nodiscard]] const std::shared_ptr<MemoryBudget>& rebuild() const { return rebuild_; }
    // Of bodies(), from 0 to 1.
    [[nodiscard]] double share_used() const {
        return static_cast<double>(bodies_->used()) / static_cast<double>(bodies_->limit());
    }

    // Waits up to a few seconds for room; kUnavailable then.
    runtime::Task<Result<void>> grow(Lease* lease, std::uint64_t bytes);
    // The same in bodies(), for who needs a second share of `next` bytes at once. It waits until
    // both fit: else first shares could fill the budget, and all wait for their second.
    runtime::Task<Result<void>> grow_first(Lease* lease, std::uint64_t bytes, std::uint64_t next);

  private:
    const LocalNode* node_;
    const std::shared_ptr<MemoryBudget> bodies_;
    const std::shared_ptr<MemoryBudget> served_;
    const std::shared_ptr<MemoryBudget> rebuild_;
    base::Counter& refused_memory_;
};

}  // namespace hamster::objects
