// The number of partitions, which are the groups of blobs (the stored bytes of objects or parts)
// that are placed on disks as a unit. In every shipped binary it is kPartitions, which can never
// change. The simulator and the tests of the objects module use fewer, because a short run would
// otherwise spend most of its time on the rows of empty partitions.
//
// As in planted.h, the value is chosen at link time, so those tests run the same object files that
// are shipped.
#pragma once

#include <cstdint>

namespace hamster::base {

// Returns a constant power of two, at most kPartitions. Thread-safe. The definition for tests is in
// tests/simulation/partitions.cc.
std::uint16_t partitions();

}  // namespace hamster::base
