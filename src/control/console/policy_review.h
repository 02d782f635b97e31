// Lints an IAM or bucket policy for the console's policy editor, while the user types. A review has
// the parse error or the parsed statements, and warnings about valid policies that probably do not
// do what was meant. Validity is decided by the same parser that is used when the policy is stored.
// The structs are sent to the web page as JSON. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "access/policy.h"
#include "admin/fields.h"

namespace hamster::console {

// Lines and columns count from 1; 0: not known.
struct PolicyProblem {
    std::string message;
    std::uint32_t line = 0;
    std::uint32_t column = 0;  // in characters
    admin::Fields fields() { return {{"message", &message}, {"line", &line}, {"column", &column}}; }
};
struct PolicyWarning {
    // public, blocked, unknown-action, unknown-key, never-matches, no-condition or no-variables
    std::string code;
    std::string message;
    std::uint32_t line = 0;
    admin::Fields fields() { return {{"code", &code}, {"message", &message}, {"line", &line}}; }
};
struct PolicyCondition {
    std::string comparison;
    std::string key;
    std::vector<std::string> values;
    admin::Fields fields() {
        return {{"operator", &comparison}, {"key", &key}, {"values", &values}};
    }
};
struct PolicyStatement {
    std::string sid;
    std::uint32_t line = 0;  // of its first action
    std::string effect;
    std::vector<std::string> principals;  // "*" is everybody
    std::vector<std::string> actions;
    std::vector<std::string> resources;
    bool not_principal = false;
    bool not_action = false;
    bool not_resource = false;
    bool no_variables = false;  // in this version of policies, ${...} is plain text
    std::vector<PolicyCondition> conditions;
    admin::Fields fields() {
        return {{"sid", &sid},
                {"line", &line},
                {"effect", &effect},
                {"principals", &principals},
                {"actions", &actions},
                {"resources", &resources},
                {"not_principal", &not_principal},
                {"not_action", &not_action},
                {"not_resource", &not_resource},
                {"no_variables", &no_variables},
                {"conditions", &conditions}};
    }
};
struct PolicyReview {
    bool ok = false;
    std::optional<PolicyProblem> problem;
    std::vector<PolicyWarning> warnings;
    bool is_public = false;
    std::vector<PolicyStatement> statements;
    admin::Fields fields() {
        return {{"ok", &ok},
                {"problem", &problem},
                {"warnings", &warnings},
                {"is_public", &is_public},
                {"statements", &statements}};
    }
};

inline constexpr std::size_t kMaxPolicyWarnings = 20;

// Parses a draft, and enforces the size limit of its kind. `bucket` is for a bucket policy.
access::PolicyResult<access::Policy> read_draft(std::string_view document, access::PolicyKind kind,
                                                std::string_view bucket);
PolicyReview review_of(std::string_view document, const access::PolicyError& error);
PolicyReview review_of(const access::Policy& policy);

std::uint32_t line_of(const access::Statement& statement);

}  // namespace hamster::console
