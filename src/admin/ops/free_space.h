// How many more bytes of objects the store takes. Pure.
//
// The free space of the disks says too much: parity takes its share, each disk keeps a reserve, and
// writes fail as soon as the first disk is full, however empty the others are.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "admin/ops/cluster_status.h"
#include "placement/profile.h"

namespace hamster::admin {

// An estimate for large objects in `profile`; small ones are kept as copies, and take more. Disks
// that do not answer are left out. Nullopt: none answers.
std::optional<std::uint64_t> bytes_that_fit(std::span<const MemberStatus> members,
                                            placement::Profile profile);

}  // namespace hamster::admin
