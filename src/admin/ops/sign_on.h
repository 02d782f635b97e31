// The settings by which an OpenID provider signs people in to the console, and by which its tokens
// get policies without a role. The secret of the client is sealed for its issuer and client id, and
// no answer has it. Pure over a view.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "admin/fields.h"
#include "iam/keys.h"
#include "iam/rules.h"

namespace hamster::admin {

struct SignOnInfo {
    std::string client_id{};
    bool has_client_secret = false;
    std::vector<std::string> roles{};
    std::string scopes{};
    std::string label{};
    Fields fields() {
        return {{"client_id", &client_id},
                {"has_client_secret", &has_client_secret},
                {"roles", &roles},
                {"scopes", &scopes},
                {"label", &label}};
    }
};
// nullopt: it signs nobody in.
std::optional<SignOnInfo> sign_on_of(const proto::Entity& provider);

// What is left out stays as it is.
struct SignOnChange {
    std::optional<std::string> client_id{};           // empty: it signs nobody in any more
    std::optional<std::string> client_secret{};       // empty: the client is a public one
    std::optional<std::vector<std::string>> roles{};  // names, in the order in which they are tried
    std::optional<std::string> scopes{};              // with spaces; empty: the usual ones
    std::optional<std::string> label{};               // empty: the host
    [[nodiscard]] bool is_empty() const {
        return !client_id && !client_secret && !roles && !scopes && !label;
    }
    Fields fields() {
        return {{"client_id", &client_id},
                {"client_secret", &client_secret, kSecret},
                {"roles", &roles},
                {"scopes", &scopes},
                {"label", &label}};
    }
};
// Answers what the operator should know: sentences with a space before each.
iam::Outcome<std::string> change_sign_on(const meta::View& view, const iam::KeyMaker& keys,
                                         const SignOnChange& change, proto::Entity* provider);

struct TokenRuleInfo {
    std::string audience{};  // in a request, empty: each audience, and the client of the console
    std::string policy_claim{};
    std::vector<std::string> policies{};
    Fields fields() {
        return {{"audience", &audience}, {"policy_claim", &policy_claim}, {"policies", &policies}};
    }
};
using TokenRules = std::optional<std::vector<TokenRuleInfo>>;
// nullopt: it has none.
TokenRules token_rules_of(const proto::Entity& provider);
// After its audiences and its client are set. Without `rules`, those stay whose audience has.
// Answers as change_sign_on() does.
iam::Outcome<std::string> change_token_rules(const meta::View& view, const TokenRules& rules,
                                             proto::Entity* provider);

}  // namespace hamster::admin
