// What statements can do to requests that are not known yet. "May" is true if any request could
// meet the statement, "always" only if every request does. In doubt: may, but not always. Pure.
#pragma once

#include <span>
#include <string_view>

#include "access/admin_actions.h"
#include "access/evaluate.h"
#include "access/policy.h"

namespace hamster::access {

// By its resources and conditions; its actions and principals are not looked at.
bool may_apply(const Statement& statement, std::string_view resource);
bool always_applies(const Statement& statement, std::string_view resource);

// Those that some request may get from this policy.
AdminActions admin_actions_at_most(const Policy& policy);
// Those that every request gets from these policies together.
AdminActions admin_actions_at_least(std::span<const Attached> policies);

}  // namespace hamster::access
