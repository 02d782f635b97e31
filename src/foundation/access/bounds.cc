#include "access/bounds.h"

#include <algorithm>

#include "access/empty_request_context.h"

namespace hamster::access {

namespace {

bool has_variable(const Pattern& pattern) { return pattern.text().contains("${"); }

bool always_matches(const Pattern& pattern, std::string_view text) {
    return !has_variable(pattern) &&
           pattern.matches(text, Pattern::Reading::kExact, EmptyRequestContext()).value_or(false);
}

bool may_match(const Pattern& pattern, std::string_view text) {
    if (!has_variable(pattern)) return always_matches(pattern, text);
    const std::string_view front = pattern.front();
    return text.starts_with(front.substr(0, front.find('$')));
}

bool any_resource(const Statement& statement, std::string_view resource,
                  bool (*test)(const Pattern&, std::string_view)) {
    return std::ranges::any_of(statement.resources,
                               [&](const Pattern& pattern) { return test(pattern, resource); });
}

}  // namespace

bool may_apply(const Statement& statement, std::string_view resource) {
    if (statement.resources.empty()) return true;  // a trust policy speaks of its role
    return statement.not_resource ? !any_resource(statement, resource, always_matches)
                                  : any_resource(statement, resource, may_match);
}

bool always_applies(const Statement& statement, std::string_view resource) {
    if (!statement.conditions.empty()) return false;
    if (statement.resources.empty()) return true;
    if (!statement.not_resource) return any_resource(statement, resource, always_matches);
    return std::ranges::none_of(statement.resources, has_variable) &&
           !any_resource(statement, resource, always_matches);
}

AdminActions admin_actions_at_most(const Policy& policy) {
    AdminActions allowed;
    AdminActions denied;
    for (const Statement& statement : policy.statements) {
        if (statement.effect == Effect::kDeny) {
            if (always_applies(statement, kAdminResource)) denied |= admin_actions_in(statement);
        } else if (may_apply(statement, kAdminResource)) {
            allowed |= admin_actions_in(statement);
        }
    }
    return allowed & ~denied;
}

AdminActions admin_actions_at_least(std::span<const AttachedPolicy> policies) {
    AdminActions allowed;
    AdminActions denied;
    for (const AttachedPolicy& attached : policies) {
        for (const Statement& statement : attached.policy->statements) {
            if (statement.effect == Effect::kDeny) {
                if (may_apply(statement, kAdminResource)) denied |= admin_actions_in(statement);
            } else if (always_applies(statement, kAdminResource)) {
                allowed |= admin_actions_in(statement);
            }
        }
    }
    return allowed & ~denied;
}

}  // namespace hamster::access
