#include <fmt/format.h>

#include "access/admin_actions.h"
#include "access/evaluate.h"

namespace hamster::access {

namespace {

using By = Decision::By;

std::string caller_of(const Question& question) {
    switch (question.who.kind) {
        case Caller::Kind::kAnonymous:
            return "An anonymous caller";
        case Caller::Kind::kRoot:
            return "The root user";
        case Caller::Kind::kUser:
            return fmt::format("User {}", question.who.name);
        default:
            return std::string(question.who.arn);
    }
}

std::string_view resource_kind(const Question& question) {
    const bool is_trust =
        question.resource_policy != nullptr && question.resource_policy->kind == PolicyKind::kTrust;
    return is_trust ? "the role's trust policy" : "the bucket policy";
}

// "policy readonly", or "session policy 2" when it has no name.
std::string policy_of(const Question& question, const Decision& decision) {
    const auto named = [&decision](std::span<const Attached> policies, std::string_view kind) {
        const std::string_view name = policies[static_cast<std::size_t>(decision.policy)].name;
        if (name.empty()) return fmt::format("{} policy {}", kind, decision.policy + 1);
        return fmt::format("policy {}", name);
    };
    switch (decision.by) {
        case By::kIdentity:
            return named(question.identity_policies, "identity");
        case By::kSession:
            return named(question.session_policies, "session");
        case By::kKey:
            return named(question.key_policies, "access key");
        default:
            return std::string(resource_kind(question));
    }
}

// A trap of NotPrincipal: naming the caller is not enough.
std::string_view hint(const Question& question, const Decision& decision) {
    if (decision.by != By::kResource || decision.allowed) return "";
    const Statement& statement =
        question.resource_policy->statements[static_cast<std::size_t>(decision.statement)];
    const bool is_named = (named(statement.principals, question.who) & kSelfLink) != 0;
    if (!statement.not_principal || !is_named) return "";
    return "; its NotPrincipal must also name the account, and the role of a session";
}

std::string reason(const Question& question, const Decision& decision) {
    if (decision.statement >= 0) {
        const std::string sid = decision.sid.empty() ? "" : fmt::format(" ({})", decision.sid);
        return fmt::format("statement {}{} of {} {} it{}", decision.statement + 1, sid,
                           policy_of(question, decision), decision.allowed ? "allows" : "denies",
                           hint(question, decision));
    }
    switch (decision.by) {
        case By::kRoot:
            return "no policy denies it to the account itself";
        case By::kSession:
            return "the policies of the session do not allow it";
        case By::kKey:
            return "the policies of the access key do not allow it";
        default:
            return "no policy allows it";
    }
}

std::string_view admin_hint(const Question& question, const Decision& decision) {
    if (decision.allowed || decision.statement >= 0) return "";
    if (find_admin_action(question.action) == find_admin_action(kJoinTokenAction)) {
        return " Only its exact name allows this action, no wildcard.";
    }
    return " Only an Action that begins with admin: allows it, not *.";
}

}  // namespace

std::string explain(const Question& question, const Decision& decision) {
    if (is_admin_action(question.action)) {
        return fmt::format("{} {} {}: {}.{}", caller_of(question),
                           decision.allowed ? "may do" : "may not do", question.action,
                           reason(question, decision), admin_hint(question, decision));
    }
    return fmt::format("{} {} {} on {}: {}.", caller_of(question),
                       decision.allowed ? "may do" : "may not do", question.action,
                       question.resource, reason(question, decision));
}

}  // namespace hamster::access
