// The row that holds the destinations of alerts, and its limits. The state machine (apply) depends
// on them, so every release must use the same values. Pure.
#pragma once

#include <cstddef>
#include <string>

#include "meta/schema/keyspace.h"

namespace hamster::meta {

// Every node reads the whole row every few seconds, and it may grow while the disks are full.
inline constexpr int kMaxAlertDestinations = 8;
inline constexpr std::size_t kMaxAlertDestinationBytes = 64UL << 10;

inline std::string alerts_row() { return system_row("alerts"); }

}  // namespace hamster::meta
