// Parsers for the individual elements of an IAM policy statement: Principal, Action, Resource and
// Condition. Each takes a node of the JSON tree (document.h), and returns the parsed values or the
// error that AWS would report. Only parse_policy() uses them.
#pragma once

#include <span>
#include <vector>

#include "access/document.h"
#include "access/policy.h"

namespace hamster::access {

// The variant of the policy language in which a document is written.
struct Dialect {
    PolicyKind kind = PolicyKind::kIdentity;
    bool has_variables = false;  // ${...} is a policy variable, and not literal text
};

// "x" means the same as ["x"] everywhere in the language.
inline std::span<const Node> list_of(const Node& node) {
    return node.kind == Node::Kind::kList ? std::span(node.items) : std::span(&node, 1);
}

PolicyResult<std::vector<Principal>> parse_principals(const Node& element, Dialect dialect);
PolicyResult<std::vector<Pattern>> parse_actions(const Node& element, Dialect dialect);
PolicyResult<std::vector<Pattern>> parse_resources(const Node& element, Dialect dialect);
PolicyResult<std::vector<Condition>> parse_conditions(const Node& element, Dialect dialect);

// Validates a statement as S3 does before it accepts a bucket policy: each action must exist, apply
// to one of the resources, and support the condition keys. `line` is the statement's line.
PolicyResult<> check_applicability(const Statement& statement, Line line);

}  // namespace hamster::access
