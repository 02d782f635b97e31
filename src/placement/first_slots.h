// compute() spreads all slots of a partition. A blob that is narrower than the table uses only the
// first ones, of which one host may have too many. Pure; any thread.
#pragma once

#include <set>
#include <span>
#include <vector>

#include "placement/layout.h"
#include "placement/profile.h"

namespace hamster::placement {

// Swaps slots within partitions, so that blobs of each of the profiles survive a zone, or else a
// host. Nothing is swapped for a profile that cannot in every partition. As many places as possible
// stay as in `previous`. No profile is wider than the table.
Table spread_first_slots(Table table, const Table& previous, std::span<const Node> disks,
                         std::vector<Profile> profiles);

// A blob is stored anew only where all its `width` slots work. If hardly any partition has none of
// the `lost` disks in these slots, this swaps `disks` in for them, in up to a quarter of all.
Table clear_first_slots(Table table, std::span<const Node> disks, const std::set<DiskId>& lost,
                        std::uint32_t width);

}  // namespace hamster::placement
