// The row in which the members list the second histories that they have found (docs/adr/0117).
// It lets every node raise the alarm and keep the shards, also while the finder is down.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "meta/view/view.h"

namespace hamster::meta {

inline constexpr std::uint32_t kNotesHistoriesFrom = 20;
// These two bound what one node adds to the row.
inline constexpr int kMaxNotedHistories = 16;
inline constexpr std::size_t kMaxNotedHistoryBytes = 2048;

// Leaves out those of nodes that were removed. Any thread.
Result<std::vector<proto::SecondHistory>> second_histories(const View& view);

}  // namespace hamster::meta
