#include "access/minio_meaning.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <utility>

#include "access/foreign_statements.h"

namespace hamster::access {

namespace foreign {
namespace {

constexpr std::string_view kAddedSid = "AsInMinio";

// Only where ours gives no more than MinIO's.
constexpr auto kAdminTwins = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"admin:CreatePolicy", "admin:PutPolicy"},
    {"admin:ListUserPolicies", "admin:ListPolicies"},
    {"admin:AttachUserOrGroupPolicy", "admin:AttachPolicy"},
    {"admin:AttachUserOrGroupPolicy", "admin:DetachPolicy"},
    {"admin:UpdatePolicyAssociation", "admin:AttachPolicy"},
    {"admin:UpdatePolicyAssociation", "admin:DetachPolicy"},
    {"admin:AddUserToGroup", "admin:AddToGroup"},
    {"admin:AddUserToGroup", "admin:CreateGroup"},
    {"admin:RemoveUserFromGroup", "admin:RemoveFromGroup"},
    {"admin:RemoveUserFromGroup", "admin:DeleteGroup"},
    {"admin:ServerInfo", "admin:GetStatus"},
});

// What the draft has there, and the statement has not.
Texts gained(const Draft& draft, const json::object& statement, std::string_view element) {
    const Texts had = texts_in(statement.if_contains(element));
    Texts names = had.contains("*") ? Texts() : texts_in(draft.kept.if_contains(element));
    std::erase_if(names, [&had](const std::string& name) { return had.contains(name); });
    return names;
}

void add_names(json::object* statement, std::string_view element, Texts names) {
    if (names.empty()) return;
    names.merge(texts_in(statement->if_contains(element)));
    (*statement)[element] = list_of(names);
}

// An exception cannot grow by another statement, so it grows in place.
Draft add_meaning(json::object* statement, json::array* added) {
    Draft draft{.allows = texts_in(statement->if_contains("Effect")).contains("Allow")};
    take_actions(*statement, PolicyKind::kIdentity, &draft);
    take_resources(*statement, PolicyKind::kIdentity, &draft);
    add_names(statement, "NotResource", gained(draft, *statement, "NotResource"));
    json::object excepted;
    excepted["Action"] = list_of(texts_in(statement->if_contains("NotAction")));
    Draft opposite{.allows = !draft.allows};
    take_actions(excepted, PolicyKind::kIdentity, &opposite);
    add_names(statement, "NotAction", gained(opposite, excepted, "Action"));

    const Texts written = texts_in(statement->if_contains("Action"));
    const auto may_be_about_bucket = [](const std::string& name) {
        return !name.contains("Object") || name.contains("Bucket") || name.contains('*');
    };
    const bool meets_buckets = written.empty() || std::ranges::any_of(written, may_be_about_bucket);
    const Texts buckets = meets_buckets ? gained(draft, *statement, "Resource") : Texts();
    Texts twins = gained(draft, *statement, "Action");
    for (const auto& [action, twin] : kAdminTwins) {
        if (written.contains(std::string(action))) twins.emplace(twin);
    }
    if (!buckets.empty())
        added->emplace_back(*statement).as_object()["Resource"] = list_of(buckets);
    if (!twins.empty()) {
        json::object& more = added->emplace_back(*statement).as_object();
        more["Action"] = list_of(twins);
        add_names(&more, "Resource", buckets);
    }
    // Who names one of these does not write for MinIO, and means it.
    const auto is_named = [&](std::string_view way) { return written.contains(std::string(way)); };
    draft.obstacle = std::ranges::any_of(kOtherWaysToShare, is_named) ? "it shares" : "";
    return draft;
}

// `text` is a JSON object.
std::string with_statements(std::string_view text, json::array statements) {
    json::value document = json::parse(text);
    document.as_object()["Statement"] = std::move(statements);
    return json::serialize(document);
}

std::string with_meaning(std::string_view text) {
    json::array statements = statements_in(text);
    if (statements.empty()) return std::string(text);
    json::array added;
    std::vector<Draft> drafts;
    for (json::value& one : statements) {
        if (one.is_object()) drafts.push_back(add_meaning(&one.get_object(), &added));
    }
    deny_other_ways_to_share(drafts, &added);
    for (json::value& one : added) {
        one.as_object()["Sid"] = fmt::format("{}{}", kAddedSid, statements.size() + 1);
        statements.push_back(std::move(one));
    }
    return with_statements(text, std::move(statements));
}

std::string as_written(std::string_view text) {
    const json::array all = statements_in(text);
    json::array own;
    for (const json::value& one : all) {
        const Texts sid = texts_in(one.is_object() ? one.get_object().if_contains("Sid") : nullptr);
        if (sid.empty() || !sid.begin()->starts_with(kAddedSid)) own.push_back(one);
    }
    if (own.size() == all.size()) return std::string(text);
    const std::string written = with_statements(text, std::move(own));
    return statements_in(with_meaning(written)) == all ? written : std::string(text);
}

}  // namespace
}  // namespace foreign

std::string with_minio_meaning(std::string_view json) {
    return foreign::with_meaning(foreign::as_written(json));
}

std::string as_written_for_minio(std::string_view json) { return foreign::as_written(json); }

}  // namespace hamster::access
