// What a web token may do without a role: its provider has a rule for its audience, which names
// policies, or a claim that names them. Pure over a view. See docs/adr/0084.
#pragma once

#include "iam/rules.h"

namespace hamster::iam {

// InvalidInput: one of its rules is malformed, or for an audience that the provider lacks.
Outcome<> check_token_rules(const Entity& provider);

// Null: there is none.
const proto::TokenRule* token_rule_for(const Entity& provider, std::string_view audience);

}  // namespace hamster::iam
