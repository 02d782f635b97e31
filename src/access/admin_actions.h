// The actions of the admin API. Nobody gets one by accident: only a statement that spells out
// `admin:` allows it, never `*` or a NotAction. A Deny matches them like any other action. Pure.
#pragma once

#include <bitset>
#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

#include "access/policy.h"

namespace hamster::access {

// They are about no resource. This one is asked for, so that "*" and MinIO's spelling both match.
inline constexpr std::string_view kAdminResource = "arn:aws:s3:::*";
// It leads to the secret of the cluster, so no wildcard allows it.
inline constexpr std::string_view kJoinTokenAction = "admin:CreateJoinToken";

// All that a policy can give, in the order of their names. What only the control socket may do has
// no action here.
std::span<const std::string_view> admin_actions();
using AdminActions = std::bitset<128>;  // by place in admin_actions()

// Whether it begins with `admin:`, in any case. It need not exist.
bool is_admin_action(std::string_view name);
std::optional<std::size_t> find_admin_action(std::string_view name);  // in any case

// By its Effect and its Action or NotAction alone.
bool covers_admin_action(const Statement& statement, std::string_view action);
AdminActions admin_actions_in(const Statement& statement);

}  // namespace hamster::access
