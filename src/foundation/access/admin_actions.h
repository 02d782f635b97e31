// The policy actions of Hamster's admin API, whose names begin with `admin:`, and the rule for
// matching them. So that nobody gets one by accident, an Allow statement grants it only if it
// spells out `admin:`, and never through `*` or a NotAction. A Deny matches them like any other
// action. No I/O.
#pragma once

#include <bitset>
#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

#include "access/policy.h"

namespace hamster::access {

// Admin actions concern no resource. They are evaluated against this one, so that both "*" and
// MinIO's spelling match.
inline constexpr std::string_view kAdminResource = "arn:aws:s3:::*";
// This action gives access to the cluster secret, the key that all members share, so no wildcard
// grants it.
inline constexpr std::string_view kJoinTokenAction = "admin:CreateJoinToken";

// Returns all admin actions that a policy can grant, sorted by name. Operations that are possible
// only over the control socket (a node's local unix socket) have no action.
std::span<const std::string_view> admin_actions();
using AdminActions = std::bitset<128>;  // indexed like admin_actions()

// Whether the name begins with `admin:`, ignoring case. The action need not exist.
bool is_admin_action(std::string_view name);
std::optional<std::size_t> find_admin_action(std::string_view name);  // in any case

// These consider only the statement's Effect and its Action or NotAction.
bool covers_admin_action(const Statement& statement, std::string_view action);
AdminActions admin_actions_in(const Statement& statement);

}  // namespace hamster::access
