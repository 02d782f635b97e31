#include "description/description.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/ascii_case.h"
#include "base/encoding.h"
#include "crypto/digest.h"
#include "crypto/seal_contexts.h"
#include "meta/view/declared_grants.h"
#include "meta/view/feed_targets.h"
#include "meta/view/fencing_tokens.h"
#include "meta/view/links.h"
#include "meta/view/site_settings.h"
#include "meta/view/undo_windows.h"
#include "meta/view/usage.h"

namespace hamster::description {

namespace describing {
namespace {

using proto::Entity;

Result<void> add_cluster(const meta::View& view, Description* out) {
    proto::DescribedCluster& cluster = out->cluster;
    TRY_ASSIGN(*cluster.mutable_settings(), view.settings());
    TRY_ASSIGN(const auto encryption, view.encryption());
    cluster.set_encrypts_all(encryption && encryption->is_on());
    TRY_ASSIGN(*cluster.mutable_root_quota(), meta::quota_of(view, base::UserId{}));
    TRY_ASSIGN(const proto::Recoveries recoveries, view.recoveries());
    // The value must rise with each recovery (a rollback of the metadata) even if a clock was
    // wrong, because a second site detects a recovery by its change.
    for (const proto::Recovery& one : recoveries.all()) {
        cluster.set_recovered_ms(
            std::max({cluster.recovered_ms() + 1, one.at_ms(), one.state_ms()}));
    }
    // A confirmed move, with which the operator makes a copy of the store the real one, counts as a
    // recovery, because the moved store may come from an old backup.
    TRY_ASSIGN(const proto::FencingToken move,
               meta::fencing_token_named(view, meta::kMoveFencingToken));
    if (move.value() != 0)
        cluster.set_recovered_ms(std::max(cluster.recovered_ms() + 1, move.recorded_ms()));
    TRY_ASSIGN(const auto remotes, meta::remotes(view));
    for (const proto::Remote& remote : remotes) {
        // A remote is another S3 store. One whose name is in parentheses belongs to an import, or
        // to the pairing of two sites.
        if (!remote.name().starts_with('(')) cluster.add_remotes(remote.name());
    }
    // These are the webhooks and the audit export.
    TRY_ASSIGN(const auto targets, meta::feed_targets(view));
    for (const proto::FeedTarget& target : targets) {
        if (!target.audit_export().is_off()) cluster.add_targets(target.name());
    }
    TRY_ASSIGN(const auto masters, view.master_keys());
    for (const proto::MasterKey& key : masters) {
        if (key.name().empty()) continue;
        out->master_keys[key.name()].set_name(key.name());
        out->master_keys[key.name()].set_disabled(key.disabled());
    }
    return {};
}

Result<void> add_users(const meta::View& view, Description* out) {
    TRY_ASSIGN(const auto users, view.users());
    for (const proto::User& user : users) {
        proto::DescribedEntity& one = *out->entities[user.user_id()].mutable_entity();
        *one.mutable_entity() = meta::entity_of(user);
        one.set_disabled(user.disabled());
        // The time at which the user was last disabled or enabled.
        one.set_stopped_ms(user.stopped_ms());
        const auto id = base::UserId::from_bytes(user.user_id());
        if (!id) return fail(Code::kCorrupt, "a user row holds a malformed id");
        TRY_ASSIGN(*one.mutable_quota(), meta::quota_of(view, *id));
    }
    return {};
}

// Decrypts a secret. One that was lost with a master key is replaced by a value that nobody knows.
// So it blocks neither an export nor the replication of a revocation, and a declaration can set it
// again.
Result<std::string> secret_to_describe(const meta::View& view, const crypto::SecretRing& secrets,
                                       const std::string& sealed, const std::string& context) {
    auto secret = secrets.open(base::as_bytes(sealed), base::as_bytes(context));
    if (secret || secret.error().code != Code::kCorrupt) return secret;
    TRY_ASSIGN(const proto::ClusterSecret in_use, view.cluster_secret());
    if (in_use.lost().empty()) return secret;
    const crypto::Key256 present = secrets.present();
    const std::string purpose = "in place of a lost secret " + context;
    return base::hex_encode(
        base::as_bytes(crypto::hmac_sha256(present.bytes(), base::as_bytes(purpose))));
}

Result<void> add_entity(const meta::View& view, Entity entity, const crypto::SecretRing& secrets,
                        Description* out) {
    proto::Described& item = out->entities[entity.id()];
    if (const std::string& sealed = entity.sign_in().sealed_secret(); !sealed.empty()) {
        const std::string context =
            crypto::for_client_secret(entity.issuer(), entity.sign_in().client_id());
        TRY_ASSIGN(*item.mutable_secret(), secret_to_describe(view, secrets, sealed, context));
    }
    if (entity.has_sign_in()) {
        entity.mutable_sign_in()->clear_sealed_secret();
        entity.mutable_sign_in()->clear_secret();
    }
    entity.clear_rule_stops();  // each site has its own sessions
    *item.mutable_entity()->mutable_entity() = std::move(entity);
    return {};
}

Result<void> add_keys(const meta::View& view, const crypto::SecretRing& secrets, Description* out) {
    TRY_ASSIGN(auto keys, view.long_term_credentials());
    for (proto::Credential& key : keys) {
        proto::Described& item = out->keys[key.access_key_id()];
        const std::string context = crypto::for_credential(key.access_key_id(), key.user_id());
        auto secret = secret_to_describe(view, secrets, key.sealed_secret(), context);
        if (!secret) {
            return fail(std::move(secret).error(), "the secret of the key " + key.access_key_id());
        }
        item.set_secret(std::move(*secret));
        key.clear_sealed_secret();
        key.clear_secret();
        key.clear_use();
        *item.mutable_key() = std::move(key);
    }
    return {};
}

// Returns the bucket without its settings and quota. `origin` is its id where it was first created,
// and `lifecycle_rests` says that its lifecycle rules are paused.
Result<proto::DescribedBucket> head_of(const meta::View& view, const proto::Bucket& bucket) {
    proto::DescribedBucket one;
    one.set_name(bucket.name());
    TRY_ASSIGN(*one.mutable_origin(), meta::origin_of_bucket(view, bucket.bucket_id()));
    one.set_owner(bucket.owner());
    one.set_region(bucket.region());
    one.set_versioning(bucket.versioning());
    if (bucket.has_lock()) *one.mutable_lock() = bucket.lock();
    one.set_lifecycle_rests(bucket.lifecycle_rests());
    return one;
}

}  // namespace
}  // namespace describing

Result<void> add_bucket_heads(const meta::View& view, Description* out) {
    TRY_ASSIGN(const auto buckets, view.buckets(std::nullopt, "", "", SIZE_MAX));
    for (const proto::Bucket& bucket : buckets) {
        TRY_ASSIGN(out->buckets[bucket.name()], describing::head_of(view, bucket));
        out->bucket_ids[bucket.name()] = bucket.bucket_id();
    }
    return {};
}

Result<proto::DescribedBucket> bucket_as_requested(const meta::View& view,
                                                   const proto::Bucket& bucket) {
    const auto id = base::BucketId::from_bytes(bucket.bucket_id());
    if (!id) return fail(Code::kCorrupt, "a bucket row holds a malformed id");
    TRY_ASSIGN(proto::DescribedBucket one, describing::head_of(view, bucket));
    TRY_ASSIGN(*one.mutable_quota(), meta::quota_of(view, *id));
    for (const SettingKind kind : setting_kinds()) {
        TRY_ASSIGN(auto setting, view.setting(*id, kind));
        if (setting) *one.add_settings() = std::move(*setting);
    }
    return one;
}

Result<proto::DescribedBucket> described_bucket(const meta::View& view,
                                                const proto::Bucket& bucket) {
    TRY_ASSIGN(proto::DescribedBucket one, bucket_as_requested(view, bucket));
    if (!bucket.is_protected()) return one;
    const auto id = base::BucketId::from_bytes(bucket.bucket_id()).value_or(base::BucketId{});
    TRY_ASSIGN(const auto window, meta::undo_window_of(view, id));
    if (!window || window->next_at_ms() == 0) return one;
    proto::BucketSetting in_force;
    *in_force.mutable_protection() = window->in_force();
    set_setting(&one, proto::BucketSetting::kProtection, std::move(in_force));
    return one;
}

Result<Description> identities_of(const meta::View& view, const crypto::SecretRing& secrets) {
    using proto::Entity;
    Description out;
    TRY(describing::add_cluster(view, &out));
    TRY(describing::add_users(view, &out));
    for (const auto kind : {Entity::GROUP, Entity::ROLE, Entity::POLICY, Entity::PROVIDER}) {
        TRY_ASSIGN(auto entities, view.entities(kind));
        for (Entity& entity : entities) {
            TRY(describing::add_entity(view, std::move(entity), secrets, &out));
        }
    }
    TRY(describing::add_keys(view, secrets, &out));
    TRY_ASSIGN(auto records, meta::declared_grants(view));
    for (proto::DeclaredGrants& record : records) {
        // The destinations of alerts belong to one store, and so does the record of who gave them.
        if (record.kind() == "alert") continue;
        proto::Described item;
        item.mutable_grants()->Swap(&record);
        out.add(std::move(item));
    }
    return out;
}

Result<Description> description_of(const meta::View& view, const crypto::SecretRing& secrets) {
    TRY_ASSIGN(Description out, identities_of(view, secrets));
    TRY_ASSIGN(const auto buckets, view.buckets(std::nullopt, "", "", SIZE_MAX));
    for (const proto::Bucket& bucket : buckets) {
        TRY_ASSIGN(out.buckets[bucket.name()], described_bucket(view, bucket));
        out.bucket_ids[bucket.name()] = bucket.bucket_id();
    }
    return out;
}

void Description::add(proto::Described item) {
    if (item.has_cluster()) cluster = item.cluster();
    if (item.has_master_key()) master_keys[item.master_key().name()] = item.master_key();
    if (item.has_bucket()) buckets[item.bucket().name()] = item.bucket();
    if (item.has_key()) keys[item.key().access_key_id()] = item;
    if (item.has_grants()) grants[item_name(item)] = item.grants();
    if (item.has_entity()) entities[entity_in(item).id()].Swap(&item);
}

std::vector<proto::Described> Description::items() const {
    std::vector<proto::Described> all;
    *all.emplace_back().mutable_cluster() = cluster;
    for (const auto& [name, key] : master_keys) *all.emplace_back().mutable_master_key() = key;
    for (const auto& [id, entity] : entities) all.push_back(entity);
    for (const auto& [id, key] : keys) all.push_back(key);
    for (const auto& [name, bucket] : buckets) *all.emplace_back().mutable_bucket() = bucket;
    for (const auto& [name, record] : grants) *all.emplace_back().mutable_grants() = record;
    return all;
}

std::string item_name(const proto::Described& item) {
    switch (item.what_case()) {
        case proto::Described::kCluster:
            return std::string(kClusterItem);
        case proto::Described::kMasterKey:
            return "master-key/" + item.master_key().name();
        case proto::Described::kEntity:
            return "entity/" + base::hex_encode(base::as_bytes(entity_in(item).id()));
        case proto::Described::kKey:
            return "key/" + item.key().access_key_id();
        case proto::Described::kBucket:
            return bucket_item_name(item.bucket().name());
        case proto::Described::kGrants:
            return "grants/" + meta::key_of_grants(item.grants());
        case proto::Described::WHAT_NOT_SET:
            break;
    }
    return {};
}

std::string unique_name(const proto::Entity& entity) {
    // Users from older releases may have names that differ only in case.
    const bool has_case = entity.kind() == proto::Entity::USER;
    return fmt::format("{}/{}", static_cast<int>(entity.kind()),
                       has_case ? entity.name() : base::lower_case(entity.name()));
}

std::string spare_name(const proto::Entity& entity) {
    return "former-" + base::hex_encode(base::as_bytes(entity.id()));
}

std::vector<SettingKind> setting_kinds() {
    const auto& schema = *proto::BucketSetting::descriptor();
    std::vector<SettingKind> kinds;
    kinds.reserve(static_cast<std::size_t>(schema.field_count()));
    for (int i = 0; i < schema.field_count(); ++i) {
        kinds.push_back(static_cast<SettingKind>(schema.field(i)->number()));
    }
    return kinds;
}

const proto::BucketSetting& setting_in(const proto::DescribedBucket& bucket, SettingKind kind) {
    for (const proto::BucketSetting& setting : bucket.settings()) {
        if (setting.setting_case() == kind) return setting;
    }
    return proto::BucketSetting::default_instance();
}

void set_setting(proto::DescribedBucket* bucket, SettingKind kind, proto::BucketSetting setting) {
    auto& all = *bucket->mutable_settings();
    int at = 0;
    while (at < all.size() && all[at].setting_case() < kind) ++at;
    if (at < all.size() && all[at].setting_case() == kind) all.DeleteSubrange(at, 1);
    if (!is_set(setting)) return;
    all.Add(std::move(setting));
    for (int i = all.size() - 1; i > at; --i) all.SwapElements(i, i - 1);
}

}  // namespace hamster::description
