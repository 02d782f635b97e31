// What a web token may do without a role: its provider has a rule for its audience, which names
// policies, or a claim that names them. Pure over a view. See docs/adr/0084.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "iam/rules.h"
#include "iam/web_token.h"

namespace hamster::iam {

// InvalidInput: one of its rules is malformed, or for an audience that the provider lacks.
Outcome<> check_token_rules(const Entity& provider);

// Null: there is none.
const proto::TokenRule* token_rule_for(const Entity& provider, std::string_view audience);
// Of a token for several audiences, `role_arn` can choose one, by MinIO's ARN for that client.
const proto::TokenRule* token_rule_for(const Entity& provider, const WebToken& token,
                                       std::string_view role_arn);

// Takes out the rules for audiences that it no longer has.
void drop_stale_token_rules(Entity* provider);

// The policy that a name in this rule, or in its claim, stands for.
Result<std::optional<Entity>> policy_for_tokens(const meta::View& view,
                                                const proto::TokenRule& rule,
                                                std::string_view name);
// AccessDenied: the token gets none.
Outcome<std::vector<Entity>> policies_of_token(const meta::View& view, const proto::TokenRule& rule,
                                               const WebToken& token);
// All that some token can get, by any rule of any provider. It reads all providers and policies.
Result<std::vector<Entity>> policies_of_any_token(const meta::View& view);

}  // namespace hamster::iam
