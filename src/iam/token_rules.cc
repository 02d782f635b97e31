#include "iam/token_rules.h"

#include <fmt/format.h>

#include <algorithm>

namespace hamster::iam {

namespace {

constexpr std::size_t kMaxPolicyClaimBytes = 255;
// Each is read whenever the rights of the key are.
constexpr int kMaxGivenPolicies = 100;

Outcome<> check_token_rule(const proto::TokenRule& rule) {
    if (rule.claim().empty() == rule.policies().empty()) {
        return refuse(kInvalidInput, "name either policies for tokens, or a claim that names them");
    }
    const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
    if (rule.claim().size() > kMaxPolicyClaimBytes ||
        !std::ranges::all_of(rule.claim(), is_visible)) {
        return refuse(kInvalidInput,
                      fmt::format("the name of a claim has at most {} characters, and no spaces",
                                  kMaxPolicyClaimBytes));
    }
    if (rule.policies_size() > kMaxGivenPolicies) {
        return refuse(kInvalidInput, fmt::format("name at most {} policies", kMaxGivenPolicies));
    }
    for (const std::string& name : rule.policies()) {
        TRY(check_name("PolicyName", name, 128));
    }
    return {};
}

}  // namespace

Outcome<> check_token_rules(const Entity& provider) {
    for (const proto::TokenRule& rule : provider.token_rules()) {
        const std::string& audience = rule.audience();
        const bool signs_in = provider.has_sign_in() && provider.sign_in().client_id() == audience;
        if (!signs_in && !has(provider.audiences(), audience)) {
            return refuse(kInvalidInput,
                          fmt::format("\"{}\" is neither an audience of the provider nor its "
                                      "client id, so its tokens can get no policies",
                                      audience));
        }
        if (token_rule_for(provider, audience) != &rule) {
            return refuse(
                kInvalidInput,
                fmt::format("the policies of the audience \"{}\" are given twice", audience));
        }
        TRY(check_token_rule(rule));
    }
    return {};
}

const proto::TokenRule* token_rule_for(const Entity& provider, std::string_view audience) {
    for (const proto::TokenRule& rule : provider.token_rules()) {
        if (rule.audience() == audience) return &rule;
    }
    return nullptr;
}

}  // namespace hamster::iam
