// Finds what somebody meant to type. Pure.
#pragma once

#include <optional>
#include <span>
#include <string_view>

namespace hamster::base {

// The candidate closest to `word`, if any is close enough to be what was meant.
std::optional<std::string_view> closest(std::string_view word,
                                        std::span<const std::string_view> candidates);

}  // namespace hamster::base
