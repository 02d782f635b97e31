// MinIO's `mc admin` can disable a group, but AWS's IAM model has no such state. Hamster represents
// it by giving the group an inline policy that denies everything. A group is disabled if it has an
// inline policy of this name.
#pragma once

#include <string_view>

namespace hamster::access {

inline constexpr std::string_view kDisablingPolicy = "disabled-by-mc-admin";

}  // namespace hamster::access
