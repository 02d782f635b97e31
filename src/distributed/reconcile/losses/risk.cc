#include "reconcile/losses/risk.h"

#include <algorithm>

#include "base/assert.h"
#include "objects/readability.h"

namespace hamster::reconcile {

Risk risk_of(std::uint32_t k, std::span<const objects::ShardState> slots) {
    HAMSTER_ASSERT(k > 0);
    const auto count = [slots](objects::ShardState what) {
        return static_cast<std::uint32_t>(std::ranges::count(slots, what));
    };
    const objects::ShardTally shards{
        .intact = count(objects::ShardState::kWhole),
        .recoverable = count(objects::ShardState::kDamaged) + count(objects::ShardState::kUnknown),
        .is_beyond_repair = count(objects::ShardState::kBeyondRepair) > 0};
    const objects::Readability now = objects::readability_of(k, shards);
    if (now == objects::Readability::kReadable)
        return shards.intact > k ? Risk::kSafe : Risk::kAtRisk;
    return now == objects::Readability::kLost ? Risk::kLost : Risk::kUnavailable;
}

}  // namespace hamster::reconcile
