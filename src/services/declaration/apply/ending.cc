#include "declaration/apply/ending.h"

#include <algorithm>
#include <set>
#include <utility>

#include "declaration/apply/grants.h"
#include "declaration/policy_grants.h"
#include "feed/alerts/destination_change.h"
#include "iam/rules.h"
#include "iam/stops.h"
#include "meta/view/feed_targets.h"
#include "s3/auth/built_in_policies.h"
#include "s3/auth/principals.h"

namespace hamster::declaration {

namespace endings {
namespace {

using access::PolicyKind;
using iam::Outcome;
using proto::BucketSetting;
using proto::DeclaredGrants;
using proto::Entity;
using Values = std::set<std::string>;

constexpr std::string_view kDeniesOf = "denies-of-";
constexpr std::size_t kMaxInlineNameBytes = 128;  // IAM's limit

Values values_of(const DeclaredGrants& ending, std::string_view field) {
    Values values;
    for (const DeclaredGrants::Grant& grant : ending.grants()) {
        if (grant.field() == field) values.insert(grant.value());
    }
    return values;
}

template <class List>
void remove_if(List* list, const auto& goes) {
    list->erase(std::remove_if(list->begin(), list->end(), goes), list->end());
}

// `source` is a policy or a group.
std::string name_for_denies(const Entity& source) {
    const std::string name =
        std::string(kDeniesOf) + (source.kind() == Entity::GROUP ? "group-" : "") + source.name();
    return name.substr(0, kMaxInlineNameBytes);
}

Outcome<std::vector<std::string>> documents_of(const meta::View& view, const Entity& source) {
    std::vector<std::string> documents;
    if (source.kind() == Entity::POLICY) documents.emplace_back(s3::document_of(source));
    for (const proto::Pair& policy : source.inline_policies()) documents.push_back(policy.value());
    for (const std::string& arn : source.attached()) {
        TRY_ASSIGN(const auto policy, s3::policy_by_arn(view, arn));
        if (policy) documents.emplace_back(s3::document_of(*policy));
    }
    return documents;
}

// Takes a policy or a group from `holder`. One that only denies goes too, because it may allow
// something later.
Outcome<> take_away(const meta::View& view, const Entity& source, Entity* holder) {
    const bool is_group = source.kind() == Entity::GROUP;
    auto& held = is_group ? *holder->mutable_groups() : *holder->mutable_attached();
    const auto place = std::ranges::find(held, is_group ? source.id() : s3::arn_of(source));
    if (place == held.end()) return {};
    TRY_ASSIGN(const auto documents, documents_of(view, source));
    if (const std::string denies = denies_in(documents); !denies.empty()) {
        iam::set_pair(holder->mutable_inline_policies(), name_for_denies(source), denies);
    }
    held.erase(place);
    return {};
}

Outcome<> end_rights(const PlanContext& at, const DeclaredGrants& ending, Entity* holder) {
    const meta::View& view = at.view;
    for (const std::string& name : values_of(ending, granted::kInlinePolicies)) {
        const int place = iam::index_of_name(holder->inline_policies(), name);
        if (place < 0) continue;
        std::string& document = *holder->mutable_inline_policies(place)->mutable_value();
        document = without_grants(document, PolicyKind::kIdentity,
                                  grants_in(document, PolicyKind::kIdentity));
        if (denies_in({document}).empty())
            holder->mutable_inline_policies()->DeleteSubrange(place, 1);
    }
    for (const std::string& name : values_of(ending, granted::kPolicies)) {
        const auto meant = at.node->rules->managed_policy_named(view, name);
        for (const std::string& arn :
             std::vector(holder->attached().begin(), holder->attached().end())) {
            // The name may have become ambiguous, because a stored policy has got it too.
            if (meant ? arn != s3::arn_of(*meant) : !arn.ends_with("/" + name)) continue;
            TRY_ASSIGN(const auto policy, s3::policy_by_arn(view, arn));
            if (!policy) continue;
            TRY(take_away(view, *policy, holder));
        }
    }
    for (const std::string& name : values_of(ending, granted::kGroups)) {
        TRY_ASSIGN(const auto group, view.entity(Entity::GROUP, name));
        if (!group) continue;
        TRY(take_away(view, *group, holder));
    }
    if (!values_of(ending, granted::kOwnBuckets).empty()) holder->set_lacks_own_buckets(true);
    return {};
}

// Neither a token rule, which gives policies to a provider's tokens, nor the console's client works
// without its audience.
void end_clients(const DeclaredGrants& ending, Entity* provider) {
    const Values audiences = values_of(ending, granted::kAudiences);
    const Values tokens = values_of(ending, granted::kTokens);
    remove_if(provider->mutable_audiences(),
              [&](const std::string& audience) { return audiences.contains(audience); });
    remove_if(provider->mutable_token_rules(), [&](const proto::TokenRule& rule) {
        return tokens.contains(rule.audience()) || audiences.contains(rule.audience());
    });
    const std::string client = provider->sign_in().client_id();
    if (audiences.contains(client) || values_of(ending, granted::kSignIn).contains(client))
        provider->clear_sign_in();
}

Next disable_next(const PlanContext& at, const DeclaredGrants& ending) {
    proto::Command command;
    const std::uint64_t now_ms = at.node->metadata->clocks_now();
    for (const std::string& id : values_of(ending, granted::kKeys)) {
        TRY_ASSIGN(const auto key, at.view.credential(id));
        if (!key || key->user_id() != ending.id() || key->is_inactive()) continue;
        iam::plan_key_status(*key, true, now_ms, &command);
        return command;
    }
    if (values_of(ending, granted::kItself).empty()) return command;
    TRY_ASSIGN(const auto user, at.view.user_by_name(ending.name()));
    if (!user || user->disabled()) return command;
    proto::User& put = *command.mutable_change_access()->mutable_put_user()->mutable_user();
    put.set_user_id(user->user_id());
    put.set_name(user->name());
    put.set_disabled(true);
    // Sessions and presigned URLs from before this time are invalid.
    put.set_stopped_ms(now_ms);
    return command;
}

Next next_of_entity(const PlanContext& at, Entity::Kind kind, const DeclaredGrants& ending) {
    TRY_ASSIGN(const auto stored, at.view.entity(kind, ending.name()));
    if (!stored || stored->id() != ending.id()) return proto::Command();
    TRY_ASSIGN(proto::Command command, disable_next(at, ending));
    if (command.has_change_access()) return command;
    Entity next = *stored;
    TRY(end_rights(at, ending, &next));
    end_clients(ending, &next);
    next.set_trust_policy(without_grants(next.trust_policy(), PolicyKind::kTrust,
                                         values_of(ending, granted::kTrust)));
    for (Entity::PolicyVersion& version : *next.mutable_versions()) {
        version.set_document(without_grants(version.document(), PolicyKind::kIdentity,
                                            values_of(ending, granted::kDocument)));
    }
    if (!description::are_alike(next, *stored))
        *command.mutable_change_access()->mutable_put() = next;
    return command;
}

Outcome<std::string> name_of_user(const meta::View& view, const std::string& id) {
    const auto parsed = base::UserId::from_bytes(id);
    if (!parsed) return "";
    if (parsed->is_zero()) return "root";
    TRY_ASSIGN(const auto user, view.user(*parsed));
    return user ? user->name() : "";
}

Outcome<> end_in_acl(const meta::View& view, const Values& values, BucketSetting* setting) {
    proto::Acl kept;
    for (const proto::Acl::Grant& grant : setting->acl().grants()) {
        TRY_ASSIGN(const std::string user, name_of_user(view, grant.user()));
        if (!values.contains(value_of_grant(grant, user))) *kept.add_grants() = grant;
    }
    if (kept.grants_size() == setting->acl().grants_size()) return {};
    setting->Clear();
    if (!kept.grants().empty()) *setting->mutable_acl() = std::move(kept);
    return {};
}

void block_again(const Values& values, proto::PublicAccess* block) {
    block->clear_is_deleted();
    if (values.contains(std::string(granted::kBucketPolicy))) {
        block->set_blocks_policy(true);
        block->set_restricts_bucket(true);
    }
    if (values.contains(std::string(granted::kAcl))) {
        block->set_blocks_acls(true);
        block->set_ignores_acls(true);
    }
}

Outcome<> end_events(const meta::View& view, const Values& webhooks, BucketSetting* setting) {
    const auto ends = [&webhooks](const auto& rule) { return webhooks.contains(rule.webhook()); };
    if (std::ranges::none_of(setting->notifications().rules(), ends)) return {};
    proto::Notifications kept;
    kept.set_skips_test(true);
    for (const auto& rule : setting->notifications().rules()) {
        // The store refuses a rule whose webhook was removed.
        TRY_ASSIGN(const auto target, meta::feed_target(view, rule.webhook()));
        if (target && !ends(rule)) *kept.add_rules() = rule;
    }
    setting->Clear();
    if (!kept.rules().empty()) *setting->mutable_notifications() = std::move(kept);
    return {};
}

// A disabled rule keeps its link, the record of what the remote bucket has got.
void disable_rules(const Values& values, proto::Replication* replication) {
    bool changes = false;
    for (auto& rule : *replication->mutable_rules()) {
        if (!rule.is_enabled() || !values.contains(value_of_grant(rule))) continue;
        rule.set_is_enabled(false);
        changes = true;
    }
    if (!changes) return;
    // The state machine adds the rule for a second (replica) site, which has a `pairing`, by
    // itself.
    remove_if(replication->mutable_rules(), [](const auto& rule) { return rule.pairing() != 0; });
}

Outcome<> end_in_setting(const meta::View& view, const Values& values, BucketSetting* setting) {
    if (setting->has_acl()) return end_in_acl(view, values, setting);
    if (setting->has_notifications()) return end_events(view, values, setting);
    if (setting->has_public_access()) block_again(values, setting->mutable_public_access());
    if (setting->has_replication()) disable_rules(values, setting->mutable_replication());
    // This setting names the user who may send replicas into the bucket.
    if (setting->has_replicas()) {
        TRY_ASSIGN(const std::string sender, name_of_user(view, setting->replicas().user_id()));
        if (values.contains(sender)) setting->Clear();
    }
    if (setting->has_policy()) {
        std::string& document = *setting->mutable_policy()->mutable_document();
        document = without_grants(document, PolicyKind::kBucket, values);
        if (document.empty()) setting->Clear();
    }
    return {};
}

Next next_of_bucket(const meta::View& view, const DeclaredGrants& ending) {
    proto::Command command;
    TRY_ASSIGN(const auto bucket, view.bucket(ending.name()));
    const auto id = base::BucketId::from_bytes(bucket ? bucket->bucket_id() : "");
    if (!id) return command;
    for (const auto& [kind, field] : granted::kOfBucket) {
        const Values values = values_of(ending, field);
        if (values.empty()) continue;
        TRY_ASSIGN(const auto stored, view.setting(*id, kind));
        if (!stored) continue;
        BucketSetting next = *stored;
        TRY(end_in_setting(view, values, &next));
        if (description::are_alike(next, *stored)) continue;
        proto::PutBucketSetting& put = *command.mutable_put_bucket_setting();
        put.set_bucket_id(std::string(id->view()));
        put.set_kind(static_cast<std::uint32_t>(kind));
        // This makes the command a compare-and-swap.
        *put.mutable_instead_of() = *stored;
        if (description::is_set(next)) *put.mutable_setting() = std::move(next);
        break;
    }
    return command;
}

}  // namespace
}  // namespace endings

Next next_ending(const PlanContext& at, const proto::DeclaredGrants& ending) {
    if (proto::Entity::Kind kind{}; is_entity_kind(ending.kind(), &kind))
        return endings::next_of_entity(at, kind, ending);
    if (ending.kind() == "bucket") return endings::next_of_bucket(at.view, ending);
    if (ending.kind() == "alert") return feed::plan_alert_removal(at.view, ending.name());
    proto::Command command;
    if (ending.kind() != "webhook") return command;
    TRY_ASSIGN(const auto target, meta::feed_target(at.view, ending.name()));
    if (target) command.mutable_delete_target()->set_name(ending.name());
    return command;
}

iam::Outcome<> keep_denies(PlanContext& at, const proto::Entity& old, proto::Entity* next) {
    for (const proto::Pair& policy : old.inline_policies()) {
        if (!policy.name().starts_with(endings::kDeniesOf)) continue;
        std::vector<proto::Entity> regained;
        for (const std::string& arn : next->attached()) {
            TRY_ASSIGN(auto source, s3::policy_by_arn(at.view, arn));
            if (source && !std::ranges::contains(old.attached(), arn)) regained.push_back(*source);
        }
        for (const std::string& id : next->groups()) {
            TRY_ASSIGN(auto source, at.view.entity_by_id(id));
            if (source && !std::ranges::contains(old.groups(), id)) regained.push_back(*source);
        }
        const int place = iam::index_of_name(next->inline_policies(), policy.name());
        if (std::ranges::contains(regained, policy.name(), endings::name_for_denies)) {
            if (place >= 0) next->mutable_inline_policies()->DeleteSubrange(place, 1);
        } else if (place < 0) {
            *next->add_inline_policies() = policy;
            at.warnings.insert("it keeps the inline policy " + policy.name());
        }
    }
    return {};
}

}  // namespace hamster::declaration
