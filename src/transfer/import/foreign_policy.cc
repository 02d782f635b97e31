#include "transfer/import/foreign_policy.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <set>
#include <utility>

#include "access/condition_keys.h"
#include "access/policy.h"
#include "base/encoding.h"
#include "base/letters.h"
#include "s3/front/request.h"

namespace hamster::transfer {

namespace {
namespace narrowing {

namespace json = boost::json;
using access::PolicyKind;
using Texts = std::set<std::string>;  // MinIO writes its lists in another order each time

constexpr std::string_view kArn = "arn:aws:s3:::";
constexpr std::string_view kEverything = "arn:aws:s3:::*";
constexpr std::size_t kMaxLosses = 20;

// MinIO asks for the first action where S3 asks for the second.
constexpr auto kTwins = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"s3:GetObject", "s3:GetObjectVersion"},
    {"s3:DeleteObject", "s3:DeleteObjectVersion"},
    {"s3:ListBucket", "s3:ListBucketVersions"},
    {"s3:GetObjectTagging", "s3:GetObjectVersionTagging"},
    {"s3:PutObjectTagging", "s3:PutObjectVersionTagging"},
    {"s3:DeleteObjectTagging", "s3:DeleteObjectVersionTagging"},
});

// In MinIO, only s3:PutBucketPolicy opens a bucket to others. Here these do too.
constexpr auto kOtherWaysToShare = std::to_array<std::string_view>(
    {"s3:PutBucketAcl", "s3:PutBucketOwnershipControls", "s3:PutBucketPublicAccessBlock",
     "s3:PutObjectAcl", "s3:PutObjectVersionAcl"});

Texts texts_in(const json::value* value) {
    Texts out;
    if (value == nullptr || value->is_null()) return out;
    const auto add = [&out](const json::value& one) {
        out.insert(one.is_string() ? std::string(one.get_string()) : json::serialize(one));
    };
    if (value->is_array()) {
        std::ranges::for_each(value->get_array(), add);
    } else {
        add(*value);
    }
    return out;
}

json::array list_of(const Texts& texts) {
    json::array out;
    for (const std::string& text : texts) out.emplace_back(text);
    return out;
}

std::string document_with(json::array statements) {
    if (statements.empty()) return {};
    json::object document;
    document["Version"] = "2012-10-17";
    document["Statement"] = std::move(statements);
    return json::serialize(document);
}

// Empty: it is no policy.
json::array statements_in(std::string_view text) {
    if (text.size() > access::kMostOfDocument) return {};
    boost::system::error_code error;
    const json::value document = json::parse(text, error);
    const json::value* const all =
        document.is_object() ? document.get_object().if_contains("Statement") : nullptr;
    if (all == nullptr || all->is_null()) return {};
    if (all->is_array()) return all->get_array();
    json::array one;
    one.push_back(*all);
    return one;
}

access::PolicyResult<access::Policy> parse_one(const json::object& statement, PolicyKind kind) {
    json::array one;
    one.emplace_back(statement);
    return access::parse_policy(document_with(std::move(one)), kind);
}

// The known actions that a name or a pattern stands for.
access::ActionSet meant_by(const std::string& action) {
    json::object statement;
    statement["Effect"] = "Deny";
    statement["Action"] = action;
    statement["Resource"] = "*";
    const auto policy = parse_one(statement, PolicyKind::kIdentity);
    return policy ? policy->statements.front().covers : access::ActionSet();
}

bool covers(const access::ActionSet& set, std::string_view action) {
    const auto place = access::find_action(action);
    return place && set[*place];
}

// The first one that has another value here, or none.
std::string foreign_variable(std::string_view text) {
    for (std::size_t at = text.find("${"); at != text.npos; at = text.find("${", at + 2)) {
        const std::string_view rest = text.substr(at);
        const std::string_view name = rest.substr(0, std::min(rest.find('}'), rest.size()) + 1);
        if (name != "${aws:username}" && name != "${*}" && name != "${?}" && name != "${$}")
            return std::string(name);
    }
    return {};
}

bool means_the_same_here(std::string_view key) {
    constexpr auto kOfAws = std::to_array<std::string_view>(
        {"aws:currenttime", "aws:epochtime", "aws:referer", "aws:securetransport", "aws:sourceip",
         "aws:useragent", "aws:username"});
    const std::string lower = base::lower_case(key);
    if (std::ranges::find(kOfAws, lower) != kOfAws.end()) return true;
    return access::groups_of_s3_key(lower) && !lower.contains("account") &&
           !lower.contains("accesspoint") && !lower.contains("accessgrants");
}

// One statement on its way.
struct Draft {
    bool allows = false;
    json::object kept = {};
    access::ActionSet actions = {};
    Texts dropped_actions = {};
    std::string obstacle = {};  // why it cannot be kept as it is
};

void take_actions(const json::object& from, PolicyKind kind, Draft* draft) {
    if (const Texts others = texts_in(from.if_contains("NotAction")); !others.empty()) {
        draft->actions.set();
        draft->kept["NotAction"] = list_of(others);
        // It would also allow what only this store has.
        if (draft->allows || !texts_in(from.if_contains("Action")).empty())
            draft->obstacle = "NotAction";
        return;
    }
    Texts names;
    for (const std::string& written : texts_in(from.if_contains("Action"))) {
        const std::string name = written == "*" ? "s3:*" : written;
        const auto meant = name.starts_with("s3:") ? meant_by(name) : access::ActionSet();
        (meant.any() ? names : draft->dropped_actions).insert(name);
        draft->actions |= meant;
    }
    const auto extend = [&](std::string_view action, std::string_view twin) {
        if (!covers(draft->actions, action) || covers(draft->actions, twin)) return;
        names.emplace(twin);
        draft->actions |= meant_by(std::string(twin));
    };
    if (kind == PolicyKind::kIdentity || !draft->allows) {
        for (const auto& [action, twin] : kTwins) extend(action, twin);
    }
    if (kind == PolicyKind::kIdentity && !draft->allows) {
        for (const std::string_view way : kOtherWaysToShare) extend("s3:PutBucketPolicy", way);
    }
    draft->kept["Action"] = list_of(names);
}

void take_resources(const json::object& from, PolicyKind kind, Draft* draft) {
    for (const std::string_view element : {"Resource", "NotResource"}) {
        const bool gives = draft->allows == (element == "Resource");
        Texts names;
        for (const std::string& name : texts_in(from.if_contains(element))) {
            if (const std::string variable = foreign_variable(name); !variable.empty())
                draft->obstacle = "the variable " + variable;
            if (name != "*" && !name.starts_with(kArn)) draft->obstacle = "the resource " + name;
            names.insert(name == "*" ? std::string(kEverything) : name);
            // For MinIO, BUCKET/* is also the bucket itself.
            if (kind != PolicyKind::kIdentity || !name.ends_with("/*")) continue;
            const std::string bucket = name.substr(0, name.size() - 2);
            const bool fits_other_objects = bucket.find_first_of("*?") < bucket.size() - 1;
            if (!bucket.contains('/') && !(gives && fits_other_objects)) names.insert(bucket);
        }
        if (!names.empty()) draft->kept[element] = list_of(names);
    }
}

void take_conditions(const json::object& from, Draft* draft) {
    const json::value* const all = from.if_contains("Condition");
    if (all == nullptr || all->is_null()) return;
    if (!all->is_object()) {
        draft->obstacle = "a malformed condition";
        return;
    }
    json::object kept;
    for (const auto& test : all->get_object()) {
        if (!test.value().is_object()) {
            draft->obstacle = "a malformed condition";
            return;
        }
        json::object keys;
        for (const auto& key : test.value().get_object()) {
            const json::array values = list_of(texts_in(&key.value()));
            if (const auto variable = foreign_variable(json::serialize(values)); !variable.empty())
                draft->obstacle = "the variable " + variable;
            if (!means_the_same_here(key.key()))
                draft->obstacle = "the condition " + std::string(key.key());
            // For MinIO, every request has a version id, if only an empty one.
            const bool asks_if_set = test.key() == "Null" || test.key().ends_with("IfExists");
            if (asks_if_set && base::lower_case(key.key()) == "s3:versionid")
                draft->obstacle = "the condition that s3:versionid is set, or is not";
            keys[key.key()] = values;
        }
        kept[test.key()] = std::move(keys);
    }
    if (!kept.empty()) draft->kept["Condition"] = std::move(kept);
}

void take_principal(const json::object& from, Draft* draft) {
    const json::value* who = from.if_contains("Principal");
    if (who != nullptr && who->is_object()) who = who->get_object().if_contains("AWS");
    if (!texts_in(who).contains("*")) draft->obstacle = "a principal of the other store";
    draft->kept["Principal"] = "*";
}

// `bucket` is empty for a policy of an identity.
Draft draft_of(const json::value& statement, std::string_view bucket) {
    constexpr auto kElements =
        std::to_array<std::string_view>({"Sid", "Effect", "Principal", "Action", "NotAction",
                                         "Resource", "NotResource", "Condition"});
    const PolicyKind kind = bucket.empty() ? PolicyKind::kIdentity : PolicyKind::kBucket;
    Draft draft;
    if (!statement.is_object()) {
        draft.actions.set();
        draft.obstacle = "a malformed statement";
        return draft;
    }
    const json::object& from = statement.get_object();
    const Texts effect = texts_in(from.if_contains("Effect"));
    draft.allows = effect.size() == 1 && base::lower_case(*effect.begin()) == "allow";
    const Texts sid = texts_in(from.if_contains("Sid"));
    if (!bucket.empty() && sid.size() == 1 && !sid.begin()->empty())
        draft.kept["Sid"] = *sid.begin();
    draft.kept["Effect"] = draft.allows ? "Allow" : "Deny";
    if (!bucket.empty()) take_principal(from, &draft);
    take_actions(from, kind, &draft);
    take_resources(from, kind, &draft);
    take_conditions(from, &draft);
    for (const auto& element : from) {
        const std::string_view name = element.key();
        if (std::ranges::find(kElements, name) != kElements.end()) continue;
        draft.obstacle = "the element " + std::string(name);
        draft.actions.set();
    }
    if (!draft.obstacle.empty() || draft.actions.none()) return draft;
    const auto policy = parse_one(draft.kept, kind);
    if (!policy) {
        draft.obstacle = policy.error().what;
    } else if (!bucket.empty()) {
        if (const auto own = access::check_bucket(*policy, bucket); !own)
            draft.obstacle = own.error().what;
    }
    return draft;
}

// Without conditions, and for all that its resources may stand for.
json::object wider_denial(const Draft& draft) {
    json::object wide;
    wide["Effect"] = "Deny";
    const Texts actions = texts_in(draft.kept.if_contains("Action"));
    wide["Action"] = list_of(actions.empty() || draft.actions.all() ? Texts{"s3:*"} : actions);
    Texts resources;
    for (const std::string& name : texts_in(draft.kept.if_contains("Resource"))) {
        const std::size_t at = name.find("${");
        resources.insert(!name.starts_with(kArn) ? std::string(kEverything)
                         : at == name.npos       ? name
                                                 : name.substr(0, at) + "*");
    }
    wide["Resource"] = list_of(resources);
    if (draft.kept.contains("NotResource") || !parse_one(wide, PolicyKind::kIdentity))
        wide["Resource"] = kEverything;
    return wide;
}

// Where a statement allows another way to share, although it does not allow setting the policy.
Texts shared_only_here(const Draft& draft) {
    if (draft.kept.contains("NotResource")) return {std::string(kEverything)};
    const Texts all = texts_in(draft.kept.if_contains("Resource"));
    Texts wider = all;
    if (!covers(draft.actions, "s3:PutBucketPolicy")) return wider;
    std::erase_if(wider, [&all](const std::string& name) {
        return all.contains(name.substr(0, name.find('/')));
    });
    return wider;
}

// One Deny is shorter than the list of all else that s3:* means. It takes away nothing that another
// policy could allow in MinIO.
void deny_other_ways_to_share(const std::vector<Draft>& drafts, json::array* kept) {
    Texts actions;
    Texts resources;
    for (const Draft& draft : drafts) {
        if (!draft.allows || !draft.obstacle.empty()) continue;
        const Texts wider = shared_only_here(draft);
        for (const std::string_view way : kOtherWaysToShare) {
            if (wider.empty() || !covers(draft.actions, way)) continue;
            actions.emplace(way);
            resources.insert(wider.begin(), wider.end());
        }
    }
    if (actions.empty()) return;
    json::object denial;
    denial["Effect"] = "Deny";
    denial["Action"] = list_of(actions);
    denial["Resource"] = list_of(resources);
    kept->emplace_back(std::move(denial));
}

NarrowedPolicy narrow(std::string_view text, std::string_view bucket) {
    std::vector<Draft> drafts;
    for (const json::value& one : statements_in(text)) drafts.push_back(draft_of(one, bucket));
    if (drafts.empty()) return {.losses = {"it has no statement that can be read"}, .denies = true};
    NarrowedPolicy out;
    access::ActionSet unguarded;
    for (const Draft& draft : drafts) {
        out.denies = out.denies || !draft.allows;
        if (!bucket.empty() && !draft.allows && !draft.obstacle.empty()) unguarded |= draft.actions;
    }
    json::array kept;
    for (std::size_t number = 0; const Draft& draft : drafts) {
        ++number;
        const auto lose = [&](std::string_view what, std::string_view why) {
            if (out.losses.size() >= kMaxLosses) return;
            out.losses.push_back(
                fmt::format("statement {} {}: {}", number, what, fit_for_report(why)));
        };
        if (!draft.dropped_actions.empty()) {
            lose("loses actions that mean nothing or something else here",
                 fmt::format("{}", fmt::join(draft.dropped_actions, ", ")));
        }
        if (draft.actions.none()) continue;
        if (draft.obstacle.empty() && draft.allows && (draft.actions & unguarded).any()) {
            lose("(Allow) is left out", "a Deny that limits it cannot be kept");
        } else if (draft.obstacle.empty()) {
            kept.emplace_back(draft.kept);
        } else if (draft.allows) {
            lose("(Allow) is left out", draft.obstacle);
        } else if (!bucket.empty()) {
            lose("(Deny) is left out, and does not limit the policies of users", draft.obstacle);
        } else {
            lose("(Deny) denies more than before", draft.obstacle);
            kept.emplace_back(wider_denial(draft));
        }
    }
    if (bucket.empty()) deny_other_ways_to_share(drafts, &kept);
    out.document = document_with(std::move(kept));
    if (out.document.empty()) return out;
    const PolicyKind kind = bucket.empty() ? PolicyKind::kIdentity : PolicyKind::kBucket;
    const auto fits = access::check_size(
        out.document, kind,
        bucket.empty() ? access::kMostOfManagedPolicy : access::kMostOfBucketPolicy);
    const auto whole = access::parse_policy(out.document, kind);
    if (fits && whole) return out;
    out.losses.push_back("all of it is left out: " +
                         fit_for_report(fits ? whole.error().what : fits.error().what));
    out.document.clear();
    return out;
}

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

}  // namespace narrowing
}  // namespace

NarrowedPolicy narrow_minio_policy(std::string_view json) { return narrowing::narrow(json, {}); }

std::string with_minio_meaning(std::string_view json) {
    return narrowing::with_meaning(narrowing::as_written(json));
}

std::string as_written_for_minio(std::string_view json) { return narrowing::as_written(json); }

NarrowedPolicy narrow_bucket_policy(std::string_view json, std::string_view bucket) {
    return narrowing::narrow(json, bucket);
}

std::string denials_in(std::string_view document) {
    boost::json::array kept;
    for (const boost::json::value& one : narrowing::statements_in(document)) {
        if (one.at("Effect").as_string() == "Deny") kept.push_back(one);
    }
    return narrowing::document_with(std::move(kept));
}

std::string fit_for_report(std::string_view text) {
    constexpr std::size_t kMaxBytes = 300;
    std::string line = base::as_valid_utf8(text.substr(0, kMaxBytes));
    std::ranges::replace_if(line, [](unsigned char c) { return c < 0x20 || c == 0x7f; }, ' ');
    return line;
}

}  // namespace hamster::transfer
