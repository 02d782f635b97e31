#include "access/admin_actions.h"

#include <algorithm>
#include <array>

#include "access/empty_request_context.h"
#include "base/ascii_case.h"

namespace hamster::access {

namespace {

constexpr auto kAdminActions = std::to_array<std::string_view>({
#include "access/admin_actions.inc"
});
static_assert(kAdminActions.size() <= AdminActions().size());
static_assert(std::ranges::is_sorted(kAdminActions, base::less_ignoring_case));

}  // namespace

std::span<const std::string_view> admin_actions() { return kAdminActions; }

bool is_admin_action(std::string_view name) {
    constexpr std::string_view kService = "admin:";
    return base::same_ignoring_case(name.substr(0, kService.size()), kService);
}

std::optional<std::size_t> find_admin_action(std::string_view name) {
    const auto found = std::ranges::lower_bound(kAdminActions, name, base::less_ignoring_case);
    if (found == kAdminActions.end() || !base::same_ignoring_case(*found, name))
        return std::nullopt;
    return static_cast<std::size_t>(found - kAdminActions.begin());
}

bool covers_admin_action(const Statement& statement, std::string_view action) {
    const auto matches = [action](const Pattern& pattern) {
        return pattern.matches(action, Pattern::Reading::kIgnoringCase, EmptyRequestContext())
            .value_or(false);
    };
    if (statement.effect == Effect::kDeny) {
        return std::ranges::any_of(statement.actions, matches) != statement.not_action;
    }
    const bool needs_its_name = base::same_ignoring_case(action, kJoinTokenAction);
    const auto gives = [&](const Pattern& pattern) {
        return is_admin_action(pattern.text()) && (pattern.is_fixed() || !needs_its_name) &&
               matches(pattern);
    };
    return !statement.not_action && std::ranges::any_of(statement.actions, gives);
}

AdminActions admin_actions_in(const Statement& statement) {
    AdminActions set;
    for (std::size_t i = 0; i < kAdminActions.size(); ++i) {
        set[i] = covers_admin_action(statement, kAdminActions[i]);
    }
    return set;
}

}  // namespace hamster::access
