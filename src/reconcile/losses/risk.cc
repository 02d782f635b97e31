#include "reconcile/losses/risk.h"

#include <algorithm>

#include "base/assert.h"
#include "objects/readability.h"

namespace hamster::reconcile {

Risk risk_of(std::uint32_t k, std::span<const objects::Holding> slots) {
    HAMSTER_ASSERT(k > 0);
    const auto count = [slots](objects::Holding what) {
        return static_cast<std::uint32_t>(std::ranges::count(slots, what));
    };
    const objects::ShardTally shards{
        .intact = count(objects::Holding::kWhole),
        .recoverable = count(objects::Holding::kDamaged) + count(objects::Holding::kUnknown),
        .is_beyond_repair = count(objects::Holding::kBeyondRepair) > 0};
    const objects::Readability now = objects::readability_of(k, shards);
    if (now == objects::Readability::kReadable)
        return shards.intact > k ? Risk::kSafe : Risk::kAtRisk;
    return now == objects::Readability::kLost ? Risk::kLost : Risk::kUnavailable;
}

}  // namespace hamster::reconcile
