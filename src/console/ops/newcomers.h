// Whether policies let somebody read or delete a file in its new place who could not in its old
// one. It asks for each user and role, from the caller's address and from an unknown one.
#pragma once

#include <cstdint>

#include "console/ops/deputy.h"
#include "console/ops/shelter.h"

namespace hamster::console {

// It names nobody: the caller may not know the users.
enum class Newcomers : std::uint8_t { kNone, kSome, kTooManyToAsk };

// All four outlive the task.
runtime::Task<iam::Outcome<Newcomers>> find_newcomers(const Deputy* deputy, const meta::View* view,
                                                      const PlacedFile* from, const PlacedFile* to);

}  // namespace hamster::console
