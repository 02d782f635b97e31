// Which profile some disks get when the operator has chosen none, and what it survives on them. The
// layout and `hamster plan` both ask here. Why: docs/adr/0079-slots-name-disks.md. Pure, and makes
// no table: a millisecond for 60 disks. Any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "placement/layout.h"
#include "placement/profile.h"

namespace hamster::placement {

// Whether two of the disks that may hold belong to one node.
bool has_node_with_several(std::span<const Node> disks);

// At least one disk may hold. While each node has one disk, it is profile_for() their number,
// unless `current` is a profile for several disks that still fits and is better.
// `current` stays as long as it fits and no other survives more, or is wider and holds more. A
// profile in which the `stored_bytes` of objects find no room is chosen only if they find none in
// any.
Profile automatic_profile(std::span<const Node> disks, std::optional<Profile> current = {},
                          std::uint64_t stored_bytes = 0);

// So many may be lost at once, whichever they are, in any table that is as wide as the profile.
struct Survival {
    std::uint32_t zones = 0;
    std::uint32_t hosts = 0;
    bool operator==(const Survival&) const = default;
};
// Zeros if too few disks may hold.
Survival survival_of(std::span<const Node> disks, Profile profile);

}  // namespace hamster::placement
