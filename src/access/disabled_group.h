// A group that `mc admin` has disabled has an inline policy of this name, which denies everything.
#pragma once

#include <string_view>

namespace hamster::access {

inline constexpr std::string_view kDisablingPolicy = "disabled-by-mc-admin";

}  // namespace hamster::access
