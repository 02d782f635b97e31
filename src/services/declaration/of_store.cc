#include "declaration/of_store.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "access/public.h"
#include "base/ascii_case.h"
#include "declaration/file.h"
#include "declaration/public_folders.h"
#include "declaration/yaml_policy.h"
#include "description/description.h"
#include "feed/target_secrets.h"
#include "iam/stale_grants.h"
#include "meta/schema/cluster_settings.h"
#include "meta/schema/replication.h"
#include "meta/view/alerts.h"
#include "meta/view/feed_targets.h"
#include "meta/view/links.h"
#include "replication/accepted.h"
#include "s3/auth/acl.h"
#include "s3/auth/built_in_policies.h"
#include "s3/ops/bucket/create_bucket.h"

namespace hamster::declaration {

namespace exporting {
namespace {

using proto::BucketSetting;
using proto::Entity;

template <class T>
std::optional<T> if_set(const T& value) {
    return value == T{} ? std::nullopt : std::optional(value);
}
std::optional<proto::Quota> if_set(const proto::Quota& quota) {
    return quota.ByteSizeLong() == 0 ? std::nullopt : std::optional(quota);
}

// The file that an operator gave as CAs may have held a private key, too.
std::optional<std::string> certificates_in(const std::string& pem) {
    if (!pem.contains("PRIVATE KEY")) return if_set(pem);
    constexpr std::string_view kEnd = "-----END CERTIFICATE-----";
    std::string out;
    for (std::size_t end = pem.find(kEnd); end != pem.npos; end = pem.find(kEnd, end + 1)) {
        const std::size_t begin = pem.rfind("-----BEGIN CERTIFICATE-----", end);
        if (begin != pem.npos) out += pem.substr(begin, end + kEnd.size() - begin) + "\n";
    }
    return if_set(out);
}

// Removes the private members from a JWK set (RFC 7518, section 6), and returns whether it had any.
bool drop_private_members(Yaml* tree) {
    static constexpr std::string_view kPrivate[] = {"d", "p", "q", "dp", "dq", "qi", "oth", "k"};
    bool had = std::erase_if(tree->items, [](const Yaml& member) {
                   return std::ranges::count(kPrivate, member.name) > 0;
               }) > 0;
    for (Yaml& item : tree->items) had = drop_private_members(&item) || had;
    return had;
}

// Converts a description, the configuration as plain values, to a declaration. A field is written
// only if its number is in `named`.
class Export {
  public:
    explicit Export(description::Description now) : now_(std::move(now)) {
        for (const auto& [id, item] : now_.keys)
            keys_[item.key().user_id()].push_back(key_of(item.key()));
        for (const auto& [id, item] : now_.entities)
            by_name_[description::unique_name(description::entity_in(item))] = &item;
    }

    Declaration described() {
        Declaration out;
        // All settings are written, because new stores begin with different defaults.
        out.cluster.settings = now_.cluster.settings();
        const auto& schema = *proto::ClusterSettings::descriptor();
        for (int i = 0; i < schema.field_count(); ++i)
            out.cluster.named[schema.field(i)->number()] = 0;
        out.cluster.encrypts_all = if_set(now_.cluster.encrypts_all());
        out.cluster.root_quota = if_set(now_.cluster.root_quota());
        for (const auto& [name, key] : now_.master_keys)
            out.master_keys.push_back({.name = name, .disabled = if_set(key.disabled())});
        for (const auto& [name, item] : by_name_) out.entities.push_back(entity_of(*item));
        for (const auto& [name, bucket] : now_.buckets) out.buckets.push_back(bucket_of(bucket));
        return out;
    }

    DeclaredWebhook webhook_of(const proto::FeedTarget& target,
                               const proto::TargetSecrets& secrets) {
        DeclaredWebhook out{.name = target.name(), .ca = certificates_in(target.ca())};
        const bool is_only_origin =
            secrets.url() == target.url() || secrets.url() == target.url() + "/";
        out.url = is_only_origin ? DeclaredSecret{.value = secrets.url()}
                                 : variable("WEBHOOK_URL", out.name);
        if (target.webhook().dialect() == proto::Webhook::MINIO) out.dialect = "minio";
        if (const auto& buckets = target.webhook().buckets(); !buckets.empty())
            out.buckets.emplace(buckets.begin(), buckets.end());
        if (target.webhook().has_token()) out.token = variable("WEBHOOK_TOKEN", out.name);
        if (target.webhook().is_signed()) out.signing_secret = variable("WEBHOOK_SECRET", out.name);
        return out;
    }

    DeclaredAlert alert_of(const proto::AlertDestination& alert) {
        return {.name = alert.name(),
                .url = variable("ALERT_URL", alert.name()),
                .is_heartbeat = if_set(alert.is_heartbeat()),
                .ca = if_set(alert.ca())};
    }

    // A remote is another S3 store to replicate to.
    DeclaredRemote remote_of(const proto::Remote& remote) {
        DeclaredRemote out{.name = remote.name(),
                           .url = remote.url(),
                           .access_key_id = remote.access_key_id(),
                           .secret_access_key = variable("REMOTE_SECRET", remote.name()),
                           .region = if_set(remote.region()),
                           .ca = certificates_in(remote.ca()),
                           .virtual_hosted = if_set(remote.is_virtual_hosted()),
                           .bytes_per_second = if_set(remote.bytes_per_s())};
        if (remote.token_bytes() != 0) out.session_token = variable("REMOTE_TOKEN", out.name);
        std::vector<std::string> accepted;
        for (std::size_t i = 0; i < replication::kAcceptableNames.size(); ++i) {
            if ((remote.accepted() &
                 replication::bit_of(static_cast<replication::Acceptable>(i))) != 0)
                accepted.emplace_back(replication::kAcceptableNames[i]);
        }
        out.accept = if_set(accepted);
        return out;
    }

  private:
    // Returns a reference to an environment variable whose name no other secret has.
    DeclaredSecret variable(std::string_view prefix, std::string_view of) {
        std::string stem = fmt::format("{}_{}", prefix, base::upper_case(of));
        std::ranges::replace_if(
            stem, [](char c) { return (c < 'A' || c > 'Z') && (c < '0' || c > '9'); }, '_');
        std::string name = stem;
        for (int n = 2; !variables_.insert(name).second; ++n) name = fmt::format("{}_{}", stem, n);
        return {.reference = "env:" + name};
    }

    // Returns an empty name if the entity has been deleted.
    [[nodiscard]] std::string name_of(const std::string& id) const {
        if (id.empty() || id == base::UserId{}.view()) return "root";
        const proto::Described* const item = description::found_in(now_.entities, id);
        return item == nullptr ? "" : description::entity_in(*item).name();
    }

    // It stays an ARN where a stored policy and a built-in one have the same name.
    [[nodiscard]] std::string policy_name(const std::string& arn) const {
        Entity policy;
        policy.set_kind(Entity::POLICY);
        policy.set_name(arn.substr(arn.rfind('/') + 1));
        const std::string unique = description::unique_name(policy);
        const bool is_twice =
            by_name_.contains(unique) &&
            std::ranges::count(s3::built_in_policies(), unique, description::unique_name) > 0;
        return is_twice ? arn : policy.name();
    }

    DeclaredKey key_of(const proto::Credential& key) {
        return {.access_key_id = key.access_key_id(),
                .secret = variable("SECRET_KEY", key.access_key_id()),
                .name = if_set(key.name()),
                .description = if_set(key.description()),
                .is_inactive = if_set(key.is_inactive()),
                .expires_ms = if_set(key.expires_ms()),
                .policy = if_set(key.policy())};
    }

    [[nodiscard]] Entity with_names(const Entity& stored) const {
        Entity out = stored;
        out.clear_id();
        out.clear_created_ms();
        out.clear_versions();
        out.clear_default_version();
        out.clear_last_version();
        out.clear_groups();
        if (out.path() == "/") out.clear_path();
        if (out.kind() == Entity::POLICY)
            out.add_versions()->set_document(std::string(s3::document_of(stored)));
        for (const std::string& id : stored.groups()) {
            if (const std::string name = name_of(id); !name.empty()) out.add_groups(name);
        }
        for (std::string& arn : *out.mutable_attached()) arn = policy_name(arn);
        std::sort(out.mutable_groups()->begin(), out.mutable_groups()->end());
        std::sort(out.mutable_attached()->begin(), out.mutable_attached()->end());
        if (auto keys = policy_tree(out.keys()); keys && drop_private_members(&*keys))
            out.set_keys(policy_json(*keys));
        return out;
    }

    DeclaredEntity entity_of(const proto::Described& item) {
        const Entity& stored = description::entity_in(item);
        DeclaredEntity out{.entity = with_names(stored),
                           .disabled = if_set(item.entity().disabled()),
                           .quota = if_set(item.entity().quota()),
                           .keys = keys_[stored.id()]};
        std::vector<const google::protobuf::FieldDescriptor*> fields;
        Entity::GetReflection()->ListFields(out.entity, &fields);
        for (const auto* field : fields) out.named[field->number()] = 0;
        // These say whether a user may use the buckets that it creates, and whether root owns
        // those. They decide about rights, so no default may stand in for them.
        if (stored.kind() == Entity::USER) {
            out.named[Entity::kLacksOwnBucketsFieldNumber] = 0;
            out.named[Entity::kIsOfAccountFieldNumber] = 0;
        }
        if (stored.kind() == Entity::PROVIDER) out.named[Entity::kIsApprovedFieldNumber] = 0;
        if (!item.secret().empty()) out.client_secret = variable("CLIENT_SECRET", stored.name());
        return out;
    }

    // What names a deleted user gives nothing, and is left out.
    [[nodiscard]] BucketSetting with_names(const BucketSetting& stored) const {
        if (!stored.has_acl() && !stored.has_replicas()) return stored;
        BucketSetting out;
        if (const std::string sender = name_of(stored.replicas().user_id());
            stored.has_replicas() && !sender.empty()) {
            out = stored;
            out.mutable_replicas()->set_user_id(sender);
        }
        for (proto::Acl::Grant grant : stored.acl().grants()) {
            const bool is_of_user = grant.grantee() == proto::Acl::USER;
            grant.set_user(is_of_user ? name_of(grant.user()) : "");
            if (!is_of_user || !grant.user().empty()) *out.mutable_acl()->add_grants() = grant;
        }
        return out;
    }

    [[nodiscard]] DeclaredBucket bucket_of(const proto::DescribedBucket& bucket) const {
        DeclaredBucket out{.name = bucket.name(),
                           .versioning = if_set(bucket.versioning()),
                           .quota = if_set(bucket.quota())};
        if (const std::string owner = name_of(bucket.owner()); owner != "root")
            out.owner = if_set(owner);
        if (bucket.region() != s3::ops::kClassicRegion) out.region = if_set(bucket.region());
        if (bucket.has_lock()) out.lock = bucket.lock();
        // The settings that a new bucket gets by default are written even if this one lacks them,
        // so that no default opens what is closed here.
        for (const BucketSetting& first : meta::settings_of_new_bucket(now_.cluster.settings()))
            out.settings[first.setting_case()] = {};
        // Protection is an undo window: the recent days to which a bucket can be restored.
        if (now_.cluster.settings().has_protects_new_buckets())
            out.settings[BucketSetting::kProtection] = {};
        for (const BucketSetting& stored : bucket.settings()) {
            BucketSetting setting = with_names(stored);
            if (!is_written_alike(setting, {}))
                out.settings[stored.setting_case()].value = std::move(setting);
        }
        const auto policy = access::parse_policy(
            description::setting_in(bucket, BucketSetting::kPolicy).policy().document(),
            access::PolicyKind::kBucket);
        const bool says_public =
            (policy && access::is_public(*policy)) ||
            s3::is_public(description::setting_in(bucket, BucketSetting::kAcl).acl());
        unfold_public_folders(&out);
        if (says_public || out.public_folders)
            out.settings.try_emplace(BucketSetting::kPublicAccess);
        return out;
    }

    description::Description now_;
    std::set<std::string> variables_;
    std::map<std::string, std::vector<DeclaredKey>> keys_;    // by the id of the user
    std::map<std::string, const proto::Described*> by_name_;  // by unique_name()
};

}  // namespace
}  // namespace exporting

Result<void> leave_out_dead_references(const meta::View& view, Declaration* declaration) {
    using proto::BucketSetting;
    for (DeclaredEntity& one : declaration->entities) {
        if (one.entity.trust_policy().empty()) continue;
        TRY(iam::revoke_grants_to_deleted(view, access::PolicyKind::kTrust,
                                          one.entity.mutable_trust_policy()));
    }
    std::map<std::string, proto::Webhook> webhooks;
    TRY_ASSIGN(const auto targets, meta::feed_targets(view));
    for (const proto::FeedTarget& one : targets) webhooks[one.name()] = one.webhook();
    for (DeclaredBucket& bucket : declaration->buckets) {
        for (auto& [kind, declared] : bucket.settings) {
            BucketSetting& setting = declared.value;
            if (setting.has_policy()) {
                TRY(iam::revoke_grants_to_deleted(view, access::PolicyKind::kBucket,
                                                  setting.mutable_policy()->mutable_document()));
            }
            if (!setting.has_notifications()) continue;
            auto& rules = *setting.mutable_notifications()->mutable_rules();
            const auto is_dead = [&](const auto& rule) {
                const proto::Webhook* const webhook =
                    description::found_in(webhooks, rule.webhook());
                return webhook == nullptr || !meta::admits(*webhook, bucket.name);
            };
            rules.erase(std::remove_if(rules.begin(), rules.end(), is_dead), rules.end());
        }
        std::erase_if(bucket.settings, [](const auto& one) {
            const BucketSetting& setting = one.second.value;
            return setting.has_notifications() && setting.notifications().rules().empty();
        });
    }
    return {};
}

Result<Declaration> declaration_of(const meta::View& view, const crypto::SecretRing& secrets) {
    TRY_ASSIGN(description::Description now, description::description_of(view, secrets));
    exporting::Export store(std::move(now));
    Declaration out = store.described();
    TRY_ASSIGN(const auto targets, meta::feed_targets(view));
    for (const proto::FeedTarget& target : targets) {
        if (!target.has_webhook()) continue;
        TRY_ASSIGN(const proto::TargetSecrets opened, feed::remaining_secrets(secrets, target));
        out.webhooks.push_back(store.webhook_of(target, opened));
    }
    TRY_ASSIGN(const auto remotes, meta::remotes(view));
    for (const proto::Remote& remote : remotes) {
        // The others belong to an import, or to the pairing with a replica site.
        if (meta::is_remote_name(remote.name())) out.remotes.push_back(store.remote_of(remote));
    }
    TRY_ASSIGN(const proto::AlertDestinations alerts, meta::alert_destinations(view));
    for (const auto& alert : alerts.destinations()) out.alerts.push_back(store.alert_of(alert));
    return out;
}

}  // namespace hamster::declaration
