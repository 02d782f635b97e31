#include "reconcile/losses/risk.h"

#include <algorithm>

#include "base/assert.h"

namespace hamster::reconcile {

// Damaged shards may do, each for the stripes in which it is good: such a blob counts as readable,
// but never as safe.
Risk risk_of(std::uint32_t k, std::span<const objects::Holding> slots) {
    HAMSTER_ASSERT(k > 0);
    const auto count = [slots](objects::Holding what) {
        return static_cast<std::uint32_t>(std::ranges::count(slots, what));
    };
    if (count(objects::Holding::kBeyondRepair) > 0) return Risk::kLost;
    const std::uint32_t whole = count(objects::Holding::kWhole);
    if (whole > k) return Risk::kSafe;
    const std::uint32_t readable = whole + count(objects::Holding::kDamaged);
    if (readable >= k) return Risk::kAtRisk;
    return readable + count(objects::Holding::kUnknown) >= k ? Risk::kUnavailable : Risk::kLost;
}

}  // namespace hamster::reconcile
