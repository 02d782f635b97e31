#include "declaration/apply/grants.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <tuple>

#include "access/public.h"
#include "base/ascii_case.h"
#include "declaration/file.h"
#include "declaration/policy_grants.h"
#include "declaration/public_folders.h"
#include "description/description.h"
#include "description/text.h"
#include "meta/view/alerts.h"
#include "meta/view/declared_grants.h"
#include "meta/view/feed_targets.h"
#include "meta/view/site_settings.h"

namespace hamster::declaration {

namespace recording {
namespace {

using proto::BucketSetting;
using proto::DeclaredGrants;
using proto::Entity;
using Grant = DeclaredGrants::Grant;
using GrantKey = std::tuple<std::string, std::string, std::string, std::string>;

constexpr std::size_t kRecordBytesOfCommand = 256U << 10U;  // a command may exceed it by one record

GrantKey key_of(const DeclaredGrants& record, const Grant& grant) {
    return {record.kind(), record.name(), grant.field(), grant.value()};
}

// Returns what tells the resource from a later one of its name; empty if it does not exist.
Result<std::string> id_of(const meta::View& view, const DeclaredGrants& record) {
    if (Entity::Kind kind{}; is_entity_kind(record.kind(), &kind)) {
        TRY_ASSIGN(const auto entity, view.entity(kind, record.name()));
        return entity ? entity->id() : "";
    }
    if (record.kind() == "webhook") {
        TRY_ASSIGN(const auto target, meta::feed_target(view, record.name()));
        return target ? std::to_string(target->created_ms()) : "";
    }
    if (record.kind() == "alert") {
        TRY_ASSIGN(const proto::AlertDestinations alerts, meta::alert_destinations(view));
        for (const proto::AlertDestination& one : alerts.destinations()) {
            if (one.name() == record.name()) return std::to_string(one.created_ms());
        }
        return "";
    }
    TRY_ASSIGN(const auto bucket, view.bucket(record.name()));
    if (!bucket) return "";
    // This id stays the same at a replica site.
    return meta::origin_of_bucket(view, bucket->bucket_id());
}

// Gives the record the present name of its resource. Returns false if that is gone.
Result<bool> locate(const meta::View& view, DeclaredGrants* record) {
    const auto id = base::UserId::from_bytes(record->id());
    if (id && record->kind() == "user") {
        TRY_ASSIGN(const auto user, view.user(*id));
        if (user) record->set_name(user->name());
    } else if (Entity::Kind kind{}; id && is_entity_kind(record->kind(), &kind)) {
        TRY_ASSIGN(const auto entity, view.entity_by_id(record->id()));
        if (entity) record->set_name(entity->name());
    }
    TRY_ASSIGN(const std::string present, id_of(view, *record));
    if (record->id().empty()) record->set_id(present);
    return !present.empty() && present == record->id();
}

// A group or user that a grant's value names can be renamed, so the stored value has its id too.
constexpr char kBeforeId = '\0';

// Returns where that name starts in the value, or npos if the grant has none.
std::size_t start_of_name(const Grant& grant) {
    if (grant.field() == granted::kGroups || grant.field() == granted::kReplicas) return 0;
    if (grant.field() != granted::kAcl) return std::string::npos;
    return grant.value().find(' ', grant.value().find(' ') + 1) + 1;
}

Result<void> add_ids(const meta::View& view, DeclaredGrants* record) {
    for (Grant& grant : *record->mutable_grants()) {
        const std::size_t start = start_of_name(grant);
        if (start >= grant.value().size() || grant.value().contains(kBeforeId)) continue;
        const Entity::Kind kind = grant.field() == granted::kGroups ? Entity::GROUP : Entity::USER;
        TRY_ASSIGN(const auto named, view.entity(kind, grant.value().substr(start)));
        if (named) *grant.mutable_value() += kBeforeId + named->id();
    }
    return {};
}

// Turns a stored value into what a file would say now.
Result<void> use_present_name(const meta::View& view, Grant* grant) {
    const std::size_t start = start_of_name(*grant);
    std::string& value = *grant->mutable_value();
    const std::size_t end = value.find(kBeforeId, start);
    if (end == std::string::npos) return {};
    DeclaredGrants named;
    named.set_kind(grant->field() == granted::kGroups ? "group" : "user");
    named.set_name(value.substr(start, end - start));
    named.set_id(value.substr(end + 1));
    TRY(locate(view, &named));
    value = value.substr(0, start) + named.name();
    return {};
}

bool is_disabled_at_end(const DeclaredGrants& record, const Grant& grant) {
    return record.kind() == "user" &&
           (grant.field() == granted::kItself || grant.field() == granted::kKeys);
}

// Of a grant that is_disabled_at_end(): when the key or user was disabled. 0: it is not.
Result<std::uint64_t> disabled_at(const meta::View& view, const DeclaredGrants& record,
                                  const Grant& grant) {
    if (grant.field() == granted::kKeys) {
        TRY_ASSIGN(const auto key, view.credential(grant.value()));
        return key && key->user_id() == record.id() && key->is_inactive() ? key->stopped_ms() : 0;
    }
    TRY_ASSIGN(const auto user, view.user_by_name(record.name()));
    return user && user->disabled() ? user->stopped_ms() : 0;
}

// What a declaration says about one resource.
struct Statement {
    DeclaredGrants record;
    // It relies on these. They are its grants only if some declaration has recorded them.
    std::vector<Grant> relied_on{};
    std::set<std::string_view> replaced{};  // the fields that it gives as a whole

    Statement(std::string kind, const std::string& name) {
        record.set_kind(std::move(kind));
        record.set_name(name);
    }
    static Grant grant(std::string_view field, std::string_view value) {
        Grant one;
        one.set_field(std::string(field));
        one.set_value(std::string(value));
        return one;
    }
    void give(std::string_view field, std::string_view value = {}) {
        *record.add_grants() = grant(field, value);
    }
    void give_all(std::string_view field, const auto& values) {
        for (const std::string& value : values) give(field, value);
    }
    void rely_on(std::string_view field, std::string_view value = {}) {
        relied_on.push_back(grant(field, value));
    }
};

void add_provider(const Entity& provider, Statement* out) {
    out->give_all(granted::kAudiences, provider.audiences());
    for (const proto::TokenRule& rule : provider.token_rules()) {
        out->give(granted::kTokens, rule.audience());
        out->rely_on(granted::kAudiences, rule.audience());
    }
    if (provider.sign_in().client_id().empty()) return;
    out->give(granted::kSignIn, provider.sign_in().client_id());
    out->give(granted::kAudiences, provider.sign_in().client_id());
}

Statement statement_of(const DeclaredEntity& one) {
    constexpr std::pair<int, std::string_view> kFields[] = {
        {Entity::kAttachedFieldNumber, granted::kPolicies},
        {Entity::kInlinePoliciesFieldNumber, granted::kInlinePolicies},
        {Entity::kGroupsFieldNumber, granted::kGroups},
        {Entity::kLacksOwnBucketsFieldNumber, granted::kOwnBuckets},
        {Entity::kVersionsFieldNumber, granted::kDocument},
        {Entity::kTrustPolicyFieldNumber, granted::kTrust},
        {Entity::kAudiencesFieldNumber, granted::kAudiences},
        {Entity::kTokenRulesFieldNumber, granted::kTokens},
        {Entity::kSignInFieldNumber, granted::kSignIn}};
    const Entity& entity = one.entity;
    Statement out(description::kind_word(entity), entity.name());
    for (const auto& [number, field] : kFields) {
        if (one.named.contains(number)) out.replaced.insert(field);
    }
    if (entity.kind() == Entity::USER) {
        out.rely_on(granted::kItself);
        // A user whose rights the file does not name has its own buckets without that line.
        if (out.replaced.empty()) out.rely_on(granted::kOwnBuckets);
        if (out.replaced.contains(granted::kOwnBuckets) && !entity.lacks_own_buckets())
            out.give(granted::kOwnBuckets);
    }
    for (const auto& key : one.keys) out.give(granted::kKeys, key.access_key_id);
    out.give_all(granted::kPolicies, entity.attached());
    out.give_all(granted::kGroups, entity.groups());
    for (const proto::Pair& policy : entity.inline_policies())
        out.give(granted::kInlinePolicies, policy.name());
    for (const auto& version : entity.versions()) {
        out.give_all(granted::kDocument,
                     grants_in(version.document(), access::PolicyKind::kIdentity));
    }
    out.give_all(granted::kTrust, grants_in(entity.trust_policy(), access::PolicyKind::kTrust));
    add_provider(entity, &out);
    return out;
}

const BucketSetting& declared_in(const DeclaredBucket& bucket, description::SettingKind kind) {
    const auto found = bucket.settings.find(kind);
    return found == bucket.settings.end() ? BucketSetting::default_instance() : found->second.value;
}

void add_public_access(DeclaredBucket bucket, Statement* out) {
    if (const auto& declared = declared_in(bucket, BucketSetting::kPublicAccess);
        declared.has_public_access()) {
        const proto::PublicAccess& block = declared.public_access();
        if (!block.blocks_policy() || !block.restricts_bucket())
            out->give(granted::kUnblocked, granted::kBucketPolicy);
        if (!block.blocks_acls() || !block.ignores_acls())
            out->give(granted::kUnblocked, granted::kAcl);
    }
    for (const auto& grant : declared_in(bucket, BucketSetting::kAcl).acl().grants()) {
        out->give(granted::kAcl, value_of_grant(grant, grant.user()));
        if (grant.grantee() != proto::Acl::USER) out->rely_on(granted::kUnblocked, granted::kAcl);
    }
    // The plan reports a bucket whose folders do not fit its policy.
    if (!fold_public_folders(&bucket, {})) return;
    const std::string& policy = declared_in(bucket, BucketSetting::kPolicy).policy().document();
    out->give_all(granted::kBucketPolicy, grants_in(policy, access::PolicyKind::kBucket));
    const auto parsed = access::parse_policy(policy, access::PolicyKind::kBucket);
    if (parsed && access::is_public(*parsed))
        out->rely_on(granted::kUnblocked, granted::kBucketPolicy);
}

Statement statement_of(const DeclaredBucket& bucket) {
    Statement out("bucket", bucket.name);
    for (const auto& [kind, field] : granted::kOfBucket) {
        if (bucket.settings.contains(kind)) out.replaced.insert(field);
    }
    add_public_access(bucket, &out);
    if (const auto& sender = declared_in(bucket, BucketSetting::kReplicas); sender.has_replicas())
        out.give(granted::kReplicas, sender.replicas().user_id());
    const BucketSetting& events = declared_in(bucket, BucketSetting::kNotifications);
    for (const auto& rule : events.notifications().rules())
        out.give(granted::kNotifications, rule.webhook());
    for (const auto& rule : declared_in(bucket, BucketSetting::kReplication).replication().rules())
        out.give(granted::kReplication, value_of_grant(rule));
    return out;
}

std::vector<Statement> statements_of(const Declaration& declaration) {
    std::vector<Statement> all;
    std::map<std::string, bool> webhooks;  // whether the file has its URL
    for (const auto& one : declaration.webhooks) webhooks[one.name] = one.url.has_value();
    all.reserve(declaration.entities.size() + declaration.buckets.size() + webhooks.size());
    for (const auto& one : declaration.entities) all.push_back(statement_of(one));
    for (const auto& one : declaration.buckets) {
        all.push_back(statement_of(one));
        for (const Grant& grant : all.back().record.grants()) {
            if (grant.field() == granted::kNotifications) webhooks.try_emplace(grant.value());
        }
    }
    for (const auto& [name, has_url] : webhooks) {
        Statement& webhook = all.emplace_back("webhook", name);
        if (has_url) webhook.give(granted::kItself);
        webhook.rely_on(granted::kItself);
    }
    for (const auto& one : declaration.alerts) {
        Statement& alert = all.emplace_back("alert", one.name);
        if (one.url) alert.give(granted::kItself);
        alert.rely_on(granted::kItself);
    }
    return all;
}

bool declares_nothing(const Declaration& all) {
    return all.entities.empty() && all.buckets.empty() &&
           declaration_text(all) == declaration_text({.name = all.name});
}

// Returns for each recorded declaration how many of its resources the statements name.
Result<std::map<std::string, std::size_t>> resources_in_common(
    const meta::View& view, std::vector<DeclaredGrants> records,
    const std::vector<Statement>& statements) {
    std::set<std::pair<std::string, std::string>> named;
    for (const Statement& one : statements) named.emplace(one.record.kind(), one.record.name());
    std::map<std::string, std::size_t> counts;
    for (DeclaredGrants& record : records) {
        TRY_ASSIGN(const bool exists, locate(view, &record));
        if (!exists) continue;
        counts[record.declaration()] += named.count({record.kind(), record.name()});
    }
    return counts;
}

// Sorts the grants. Of two that are equal, the earlier one stays.
void normalize(DeclaredGrants* record) {
    const auto order = [](const Grant& one) { return std::tie(one.field(), one.value()); };
    std::vector<Grant> all(record->grants().begin(), record->grants().end());
    std::ranges::stable_sort(all, {}, order);
    record->mutable_grants()->Assign(all.begin(), std::ranges::unique(all, {}, order).begin());
}

std::vector<proto::Command> commands_to_store(const std::vector<DeclaredGrants>& records) {
    std::vector<proto::Command> commands;
    std::size_t bytes = kRecordBytesOfCommand;
    for (const DeclaredGrants& record : records) {
        if (bytes >= kRecordBytesOfCommand) {
            commands.emplace_back();
            bytes = 0;
        }
        bytes += record.ByteSizeLong();
        *commands.back().mutable_record_grants()->add_records() = record;
    }
    return commands;
}

}  // namespace
}  // namespace recording

class GrantRecords::Reader {
  public:
    using Grant = recording::Grant;

    explicit Reader(const meta::View* view) : view_(view) {}

    Result<GrantRecords> read(const DeclarationName& name, const Declaration& declaration) && {
        out_.name_ = name.text;
        out_.is_empty_ = recording::declares_nothing(declaration);
        TRY_ASSIGN(auto records, meta::declared_grants(*view_));
        std::vector<recording::Statement> statements = recording::statements_of(declaration);
        const auto is_own = [&name](const auto& one) { return one.declaration() == name.text; };
        if (std::ranges::none_of(records, is_own)) {
            TRY_ASSIGN(const auto in_common,
                       recording::resources_in_common(*view_, records, statements));
            TRY_ASSIGN(out_.succession_, succession_of(name, in_common, out_.is_empty_));
        }
        for (proto::DeclaredGrants& record : records) {
            if (record.declaration() == out_.succession_.predecessor)
                record.set_declaration(name.text);
            TRY(add_stored(std::move(record)));
        }
        for (recording::Statement& statement : statements) {
            TRY(add_given(std::move(statement)));
        }
        for (const proto::DeclaredGrants& record : own_) {
            TRY(compare(record));
        }
        return std::move(out_);
    }

  private:
    Result<void> add_stored(proto::DeclaredGrants record) {
        const bool is_own = record.declaration() == out_.name_;
        if (is_own) out_.stored_[{record.kind(), record.name()}] = record;
        TRY_ASSIGN(const bool exists, recording::locate(*view_, &record));
        if (!exists) return {};
        google::protobuf::RepeatedPtrField<Grant> grants;
        grants.Swap(record.mutable_grants());
        for (Grant& grant : grants) {
            TRY(recording::use_present_name(*view_, &grant));
            const recording::GrantKey key = recording::key_of(record, grant);
            if (grant.ended_ms() != 0) {
                // Whoever has enabled or disabled it since then has taken it over.
                TRY_ASSIGN(const auto ms, recording::disabled_at(*view_, record, grant));
                if (ms != grant.ended_ms()) continue;
                ended_.insert(key);
                if (!is_own) continue;
            } else if (!is_own) {
                of_others_[key] = record.declaration();
            } else {
                of_own_.insert(key);
            }
            *record.add_grants() = grant;
        }
        (is_own ? own_ : out_.others_).push_back(std::move(record));
        return {};
    }

    Result<void> add_given(recording::Statement statement) {
        proto::DeclaredGrants& record = statement.record;
        record.set_declaration(out_.name_);
        TRY_ASSIGN(*record.mutable_id(), recording::id_of(*view_, record));
        // A user belongs to the declaration that creates it.
        if (record.kind() == "user" && record.id().empty()) statement.give(granted::kItself);
        for (const Grant& grant : statement.relied_on) {
            const recording::GrantKey key = recording::key_of(record, grant);
            if (of_own_.contains(key) || of_others_.contains(key) || ended_.contains(key))
                *record.add_grants() = grant;
        }
        recording::normalize(&record);
        for (const Grant& grant : record.grants()) {
            const recording::GrantKey key = recording::key_of(record, grant);
            given_.insert(key);
            if (ended_.contains(key) && !of_own_.contains(key) && !of_others_.contains(key))
                out_.resumable_.emplace(record.name(), grant.value());
        }
        TRY(recording::add_ids(*view_, &record));
        const Resource resource{record.kind(), record.name()};
        replaced_[resource] = std::move(statement.replaced);
        if (!record.grants().empty()) out_.given_[resource] = std::move(record);
        return {};
    }

    Result<void> compare(const proto::DeclaredGrants& record) {
        const auto named = replaced_.find({record.kind(), record.name()});
        if (named != replaced_.end()) out_.overlaps_ = true;
        proto::DeclaredGrants ending = record;
        ending.clear_grants();
        for (const Grant& grant : record.grants()) {
            const recording::GrantKey key = recording::key_of(record, grant);
            if (given_.contains(key)) continue;
            if (grant.ended_ms() != 0) {
                out_.stopped_.push_back(only(record, grant));
            } else if (const auto other = of_others_.find(key); other != of_others_.end()) {
                out_.shared_.emplace_back(only(record, grant)).set_declaration(other->second);
            } else if (named == replaced_.end() || !named->second.contains(grant.field())) {
                *ending.add_grants() = grant;
                if (!recording::is_disabled_at_end(record, grant)) continue;
                TRY_ASSIGN(const auto ms, recording::disabled_at(*view_, record, grant));
                if (ms == 0) out_.stopped_.push_back(only(record, grant));
            }
        }
        if (!ending.grants().empty()) out_.endings_.push_back(std::move(ending));
        return {};
    }

    const meta::View* view_;
    GrantRecords out_;
    std::vector<proto::DeclaredGrants> own_;  // those whose resources exist
    std::set<recording::GrantKey> of_own_;
    std::map<recording::GrantKey, std::string> of_others_;  // with the name of the declaration
    std::set<recording::GrantKey> ended_;
    std::set<recording::GrantKey> given_;
    std::map<Resource, std::set<std::string_view>> replaced_;  // for each resource of the file
};

Result<GrantRecords> GrantRecords::of(const meta::View& view, const DeclarationName& name,
                                      const Declaration& declaration) {
    return Reader(&view).read(name, declaration);
}

void GrantRecords::resume(Declaration* declaration) const {
    for (DeclaredEntity& user : declaration->entities) {
        if (user.entity.kind() != proto::Entity::USER) continue;
        const auto [first, last] = resumable_.equal_range(user.entity.name());
        for (auto one = first; one != last; ++one) {
            if (one->second.empty()) user.disabled = user.disabled.value_or(false);
            for (DeclaredKey& key : user.keys) {
                if (key.access_key_id == one->second)
                    key.is_inactive = key.is_inactive.value_or(false);
            }
        }
    }
}

std::vector<proto::Command> GrantRecords::before() const {
    std::vector<proto::DeclaredGrants> changed;
    if (!succession_.predecessor.empty()) {
        for (const auto& [resource, record] : stored_) {
            changed.push_back(record);
            proto::DeclaredGrants& erased = changed.emplace_back(record);
            erased.set_declaration(succession_.predecessor);
            erased.clear_grants();
        }
    }
    for (const auto& [resource, given] : given_) {
        const auto old = stored_.find(resource);
        if (old == stored_.end()) {
            changed.push_back(given);
            continue;
        }
        // The record of a renamed user is needed until its grants have ended.
        if (!old->second.id().empty() && old->second.id() != given.id()) continue;
        proto::DeclaredGrants both = old->second;
        both.mutable_grants()->MergeFrom(given.grants());
        recording::normalize(&both);
        if (!description::are_alike(both, old->second)) changed.push_back(std::move(both));
    }
    return recording::commands_to_store(changed);
}

Result<std::vector<proto::Command>> GrantRecords::after(const meta::View& view) const {
    Records goal;
    for (auto [resource, record] : given_) {
        TRY_ASSIGN(*record.mutable_id(), recording::id_of(view, record));
        TRY(recording::add_ids(view, &record));
        if (!record.id().empty()) goal[resource] = std::move(record);
    }
    for (proto::DeclaredGrants one : stopped_) {
        TRY_ASSIGN(const auto ms, recording::disabled_at(view, one, one.grants(0)));
        if (ms == 0) continue;
        one.mutable_grants(0)->set_ended_ms(ms);
        const auto [place, is_new] = goal.try_emplace({one.kind(), one.name()}, one);
        if (!is_new) *place->second.add_grants() = one.grants(0);
    }
    std::vector<proto::DeclaredGrants> changed;
    TRY_ASSIGN(auto present, meta::declared_grants(view));
    for (proto::DeclaredGrants& record : present) {
        if (record.declaration() != name_) continue;
        const auto wanted = goal.find({record.kind(), record.name()});
        if (wanted == goal.end()) {
            changed.emplace_back(std::move(record)).clear_grants();
            continue;
        }
        recording::normalize(&wanted->second);
        if (description::are_alike(wanted->second, record)) goal.erase(wanted);
    }
    for (auto& [resource, record] : goal) changed.push_back(std::move(record));
    return recording::commands_to_store(changed);
}

std::string value_of_grant(const proto::Acl::Grant& grant, const std::string& user) {
    return fmt::format("{} {} {}", static_cast<int>(grant.permission()),
                       static_cast<int>(grant.grantee()), user);
}

std::string value_of_grant(const proto::Replication::Rule& rule) {
    return rule.remote() + "/" + rule.bucket();
}

bool is_entity_kind(const std::string& word, proto::Entity::Kind* kind) {
    return proto::Entity::Kind_Parse(base::upper_case(word), kind);
}

proto::DeclaredGrants only(const proto::DeclaredGrants& record,
                           const proto::DeclaredGrants::Grant& grant) {
    proto::DeclaredGrants one;
    one.set_declaration(record.declaration());
    one.set_kind(record.kind());
    one.set_name(record.name());
    one.set_id(record.id());
    *one.add_grants() = grant;
    return one;
}

}  // namespace hamster::declaration
