#include "iam/sts.h"

#include <fmt/format.h>

#include <utility>

#include "base/letters.h"
#include "iam/provider_keys.h"
#include "iam/sessions.h"
#include "meta/view/following.h"
#include "s3/auth/built_in_policies.h"
#include "s3/auth/principals.h"

namespace hamster::iam {

namespace {

using CallerKind = access::Caller::Kind;
using proto::KeySession;

// All of them AWS's.
constexpr std::uint64_t kShortestS = 900;
constexpr std::uint64_t kHourS = 3600;
constexpr std::size_t kMaxSessionPolicies = 10;

void add_facts(KeySession* session, const s3::SentFacts& facts) {
    for (const auto& [name, value] : facts) {
        proto::Pair& fact = *session->add_facts();
        fact.set_name(name);
        fact.set_value(value);
    }
}

Outcome<KeySession> named_session(const Call& call, KeySession::Kind kind) {
    const bool is_role = kind == KeySession::ROLE;
    const std::string_view field = is_role ? "RoleSessionName" : "Name";
    KeySession session;
    session.set_kind(kind);
    TRY_ASSIGN(*session.mutable_name(), call.required(field));
    TRY(check_name(field, session.name(), is_role ? 64 : 32));
    if (session.name().size() < 2) return invalid(field, "have at least 2 characters");
    return session;
}

Outcome<> narrow(const Call& call, const Pairs& tags, KeySession* session) {
    if (const auto policy = call.param("Policy")) {
        if (!access::check_size(*policy, access::PolicyKind::kSession,
                                access::kMostOfSessionPolicy)) {
            return invalid("Policy", "have length less than or equal to 2048");
        }
        TRY(check_document(*policy, access::PolicyKind::kSession, access::kMostOfSessionPolicy));
        session->set_policy(*policy);
    }
    TRY_ASSIGN(const auto arns, call.list("PolicyArns", kMaxSessionPolicies, ".arn"));
    for (const std::string& arn : arns) {
        TRY(check_arn("PolicyArns", arn, kValidationError));
        TRY_ASSIGN(const auto policy, s3::policy_by_arn(*call.view, arn));
        if (!policy) return refuse(kMalformedPolicyDocument, "Policy " + arn + " does not exist.");
        session->add_attached(s3::arn_of(*policy));
    }
    s3::SentFacts facts;
    add_tag_facts(&facts, "aws:principaltag", tags);
    add_facts(session, facts);
    return {};
}

Outcome<> authorize_with_tags(const Call& call, const s3::Rights& who, s3::QueryQuestion question,
                              const Pairs& tags) {
    add_tag_facts(&question.facts, "aws:requesttag", tags);
    TRY(call.authorize(who, question, call.subject));
    if (tags.empty()) return {};
    question.permission = "sts:TagSession";
    return call.authorize(who, std::move(question), call.subject);
}

Outcome<> assume(Call& call, const s3::Rights& who, KeySession session, std::string permission,
                 const Pairs& tags) {
    TRY_ASSIGN(const std::string arn, call.required("RoleArn"));
    TRY(check_arn("RoleArn", arn, kValidationError));
    TRY_ASSIGN(const auto seconds, call.number("DurationSeconds", kShortestS, 12 * kHourS, kHourS));
    TRY_ASSIGN(const auto role, s3::entity_by_arn(*call.view, Entity::ROLE, arn));
    // A role that is not there is answered like one that trusts nobody.
    access::Policy nobody;
    nobody.kind = access::PolicyKind::kTrust;
    TRY_ASSIGN(const bool is_hidden, s3::is_hidden_from(who, *call.view, role ? role->id() : ""));
    const auto trust = role && !is_hidden
                           ? call.context->policies.find(role->trust_policy(), nobody.kind)
                           : nullptr;
    s3::QueryQuestion question{
        std::move(permission),
        role ? s3::arn_of(*role) : arn,
        {{"sts:rolesessionname", session.name()}, {"sts:durationseconds", std::to_string(seconds)}},
        trust ? &trust->policy : &nobody};
    if (const auto id = call.param("ExternalId"))
        question.facts.emplace_back("sts:externalid", *id);
    call.subject = role.value_or(Entity());
    TRY(authorize_with_tags(call, who, std::move(question), tags));
    if (who.kind == CallerKind::kRoleSession && seconds > kHourS) {
        return refuse(kValidationError,
                      "The requested DurationSeconds exceeds the 1 hour session limit for roles "
                      "assumed by role chaining.");
    }
    if (seconds > call.subject.max_session_s()) {
        return refuse(
            kValidationError,
            "The requested DurationSeconds exceeds the MaxSessionDuration set for this role.");
    }
    session.set_role_id(call.subject.id());
    TRY(narrow(call, tags, &session));
    if (who.kind == CallerKind::kWebIdentity) add_facts(&session, who.facts);
    call.xml.open("AssumedRoleUser");
    call.xml.element("AssumedRoleId", s3::unique_id_of(call.subject) + ":" + session.name());
    call.xml.element("Arn",
                     access::role_session_arn(s3::kAccount, call.subject.name(), session.name()));
    call.xml.close();
    return issue(call, who, std::move(session), seconds);
}

// One that stands for the key that has signed.
Outcome<> issue_for_key(Call& call, KeySession session) {
    const s3::Rights& who = rights_of(*call.who);
    if (who.is_temporary) {
        return refuse(kAccessDenied, fmt::format("Cannot call {} with session credentials",
                                                 call.param("Action").value_or("")));
    }
    TRY_ASSIGN(const auto seconds,
               call.number("DurationSeconds", kShortestS, 36 * kHourS, 12 * kHourS));
    return issue(call, who, std::move(session), who.has_all ? std::min(seconds, kHourS) : seconds);
}

}  // namespace

// As in AWS, no policy can forbid this one or the next: they give nothing that the caller lacks.
Outcome<> get_caller_identity(Call& call) {
    const s3::Rights& who = rights_of(*call.who);
    call.xml.element("Arn", who.arn);
    call.xml.element("UserId", who.id);
    call.xml.element("Account", s3::kAccount);
    return {};
}

Outcome<> get_session_token(Call& call) {
    KeySession session;
    session.set_kind(KeySession::USER);
    return issue_for_key(call, std::move(session));
}

Outcome<> get_federation_token(Call& call) {
    TRY_ASSIGN(KeySession session, named_session(call, KeySession::FEDERATED));
    TRY_ASSIGN(const Pairs tags, call.tags());
    const std::string arn = access::federated_user_arn(s3::kAccount, session.name());
    TRY(authorize_with_tags(call, rights_of(*call.who), {"sts:GetFederationToken", arn}, tags));
    TRY(narrow(call, tags, &session));
    call.xml.open("FederatedUser");
    call.xml.element("FederatedUserId", fmt::format("{}:{}", s3::kAccount, session.name()));
    call.xml.element("Arn", arn);
    call.xml.close();
    return issue_for_key(call, std::move(session));
}

Outcome<> assume_role(Call& call) {
    const s3::Rights& who = rights_of(*call.who);
    if (who.kind == CallerKind::kFederatedUser)
        return refuse(kAccessDenied, "A federated user cannot assume a role.");
    TRY_ASSIGN(const Pairs tags, call.tags());
    TRY_ASSIGN(KeySession session, named_session(call, KeySession::ROLE));
    return assume(call, who, std::move(session), "sts:AssumeRole", tags);
}

Outcome<> assume_role_with_web_identity(Call& call) {
    const WebToken& token = *call.token;
    TRY_ASSIGN(const Entity provider, provider_of(*call.view, token));
    TRY_ASSIGN(const std::string audience, check_claims(token, provider, call.now_ms));
    s3::Rights who;
    who.kind = CallerKind::kWebIdentity;
    who.arn = s3::arn_of(provider);
    TRY_ASSIGN(who.is_followed, meta::is_followed(*call.view, provider.id()));
    const std::string prefix = base::lower_case(provider.name()) + ":";
    who.facts = {{"aws:federatedprovider", who.arn}, {prefix + "aud", audience}};
    for (const auto& [name, value] : claims_for_conditions(token)) {
        who.facts.emplace_back(prefix + name, value);
    }
    Pairs tags;
    for (const auto& [key, value] : token.tags) {
        TRY(add_tag(&tags, key, value));
    }
    call.xml.element("SubjectFromWebIdentityToken", token.subject);
    call.xml.element("Audience", audience);
    call.xml.element("Provider", who.arn);
    TRY_ASSIGN(KeySession session, named_session(call, KeySession::ROLE));
    session.set_provider_id(provider.id());
    session.set_caller(caller_of_token(provider, token.subject));
    return assume(call, who, std::move(session), "sts:AssumeRoleWithWebIdentity", tags);
}

}  // namespace hamster::iam
