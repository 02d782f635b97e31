// The single sign-on settings of an OpenID Connect provider, as a part of the provider operations
// in access.h. They say how the provider signs people in to the web console, and which policies its
// tokens get without assuming a role (token rules). The client secret is stored encrypted, bound to
// its issuer and client id, and is in no response. These functions only read a view of the
// metadata; the caller commits.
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
        return {{"client_id", &client_id,
                 "The console's client at the provider. An empty one ends single sign-on."},
                {"has_client_secret", &has_client_secret, "The client has a secret."},
                {"roles", &roles,
                 "The roles that people can get, in the order in which they are tried."},
                {"scopes", &scopes,
                 "The scopes to ask for, with spaces between them. Empty: the usual ones."},
                {"label", &label, "The name on the sign-in page. Empty: the host."}};
    }
};
// Returns nullopt if the provider is not used for the console.
std::optional<SignOnInfo> sign_on_of(const proto::Entity& provider);

// An omitted field keeps its value.
struct SignOnChange {
    std::optional<std::string> client_id{};
    std::optional<std::string> client_secret{};
    std::optional<std::vector<std::string>> roles{};
    std::optional<std::string> scopes{};
    std::optional<std::string> label{};
    [[nodiscard]] bool is_empty() const {
        return !client_id && !client_secret && !roles && !scopes && !label;
    }
    Fields fields() {
        return {{"client_id", &client_id,
                 "The console's client at the provider. An empty one ends single sign-on."},
                {"client_secret", &client_secret,
                 "The secret of this client. Empty: it is a public client.", kSecret},
                {"roles", &roles,
                 "The roles that people can get, in the order in which they are tried."},
                {"scopes", &scopes,
                 "The scopes to ask for, with spaces between them. Empty: the usual ones."},
                {"label", &label, "The name on the sign-in page. Empty: the host."}};
    }
};
// Applies the change to `provider`. Returns notes for the operator, each sentence preceded by a
// space.
iam::Outcome<std::string> change_sign_on(const meta::View& view, const iam::KeyMaker& keys,
                                         const SignOnChange& change, proto::Entity* provider);

struct TokenRuleInfo {
    std::string audience{};
    std::string policy_claim{};
    std::vector<std::string> policies{};
    Fields fields() {
        return {
            {"audience", &audience,
             "The rule is for its tokens. Empty: each audience, and the console's client."},
            {"policy_claim", &policy_claim, "The claim that has the names of a token's policies."},
            {"policies", &policies,
             "In place of a claim: the names of the policies that every token gets."}};
    }
};
using TokenRules = std::optional<std::vector<TokenRuleInfo>>;
// Returns nullopt if the provider has no token rules.
TokenRules token_rules_of(const proto::Entity& provider);
// Call it after the provider's audiences and client are set. Without `rules`, it keeps the existing
// rules whose audience still exists. Returns notes as change_sign_on() does.
iam::Outcome<std::string> change_token_rules(const meta::View& view, const TokenRules& rules,
                                             proto::Entity* provider);

}  // namespace hamster::admin
