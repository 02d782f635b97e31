#include "description/validation.h"

#include <algorithm>
#include <utility>

#include "description/description.h"
#include "iam/key_names.h"
#include "iam/rules.h"
#include "iam/token_rules.h"
#include "meta/schema/cluster_settings.h"
#include "meta/schema/expected_write.h"
#include "meta/schema/lifecycle.h"
#include "meta/schema/limits.h"
#include "meta/schema/object_lock.h"
#include "meta/schema/retention_limit.h"
#include "meta/schema/undo_window.h"
#include "s3/auth/auth_header.h"
#include "s3/auth/built_in_policies.h"
#include "s3/front/bucket_name.h"
#include "s3/ops/bucket/bucket_website.h"
#include "s3/ops/encryption.h"

namespace hamster::description {

namespace item_checks {
namespace {

using access::PolicyKind;
using proto::Entity;

bool is_one_line(std::string_view text) {
    return std::ranges::none_of(text, [](unsigned char c) { return c < ' '; });
}
bool is_date(std::uint64_t ms) { return ms <= kLastDateMs; }
bool is_id(const std::string& id) { return base::UserId::from_bytes(id).has_value(); }
bool parses(const std::string& document, PolicyKind kind = PolicyKind::kIdentity) {
    return access::parse_policy(document, kind).has_value();
}

// An item has no sealed (encrypted) secret, and nothing that is local to a cluster, such as
// `rule_stops`, which counts the changes of a provider's token rules. `stopped_ms` is when a user
// or key was last disabled or enabled.
bool is_good_entity(const proto::Described& item) {
    const Entity& entity = entity_in(item);
    const bool is_user = entity.kind() == Entity::USER;
    if (!is_id(entity.id()) || entity.id() == base::UserId{}.view() || s3::is_built_in(entity) ||
        entity.kind() < Entity::USER || entity.kind() > Entity::PROVIDER ||
        !is_date(entity.created_ms()) || !iam::check_names(entity) ||
        (is_user && entity.name() == "root")) {
        return false;
    }
    if (!is_user && (item.entity().disabled() || item.entity().has_quota())) return false;
    if (item.entity().stopped_ms() > (is_user ? kLastDateMs : 0)) return false;
    if (entity.kind() == Entity::PROVIDER) {
        Entity named;
        if (!iam::set_issuer(&named, entity.issuer()) || named.name() != entity.name() ||
            !iam::check_token_rules(entity))
            return false;
    } else if (entity.has_sign_in() || !entity.token_rules().empty()) {
        return false;
    }
    return entity.sign_in().sealed_secret().empty() && entity.sign_in().secret() == 0 &&
           entity.rule_stops().empty() && (entity.has_sign_in() || item.secret().empty()) &&
           (entity.kind() != Entity::ROLE || parses(entity.trust_policy(), PolicyKind::kTrust)) &&
           std::ranges::all_of(entity.inline_policies(),
                               [](const auto& one) { return parses(one.value()); }) &&
           std::ranges::all_of(entity.versions(), [](const auto& one) {
               return is_date(one.created_ms()) && parses(one.document());
           });
}

bool is_good_key(const proto::Described& item) {
    const proto::Credential& key = item.key();
    const std::string& id = key.access_key_id();
    return !id.empty() && id.size() <= s3::kMaxAccessKeyBytes && is_one_line(id) &&
           !id.starts_with(meta::kTemporaryKey) && !key.has_session() && !item.secret().empty() &&
           key.sealed_secret().empty() && key.secret() == 0 && is_date(key.expires_ms()) &&
           is_date(key.stopped_ms()) && !key.has_use() && iam::is_key_name(key.name()) &&
           iam::is_key_description(key.description()) &&
           (key.policy().empty() || parses(key.policy()));
}

bool is_good_setting(const proto::BucketSetting& setting) {
    if (setting.has_lifecycle()) {
        return meta::is_valid(setting.lifecycle()) &&
               std::ranges::all_of(setting.lifecycle().rules(), is_date,
                                   &proto::Lifecycle::Rule::date_ms);
    }
    if (setting.has_policy()) return parses(setting.policy().document(), PolicyKind::kBucket);
    // Protection is an undo window: the recent days to which the bucket can be restored.
    if (setting.has_protection()) return meta::is_valid(setting.protection());
    if (setting.has_expected_write()) return meta::is_valid(setting.expected_write());
    if (setting.has_website()) return s3::ops::check_website(setting.website()).has_value();
    if (setting.has_compression())
        return proto::Compression::Mode_IsValid(setting.compression().mode());
    const auto fits_in_headers = [](const proto::Cors::Rule& rule) {
        return std::ranges::all_of(rule.exposed(), is_one_line) &&
               std::ranges::all_of(rule.methods(), is_one_line);
    };
    const proto::Encryption& encryption = setting.encryption();
    return std::ranges::all_of(setting.cors().rules(), fits_in_headers) &&
           std::cmp_less_equal(setting.acl().grants_size(), meta::kMaxGrants) &&
           std::ranges::all_of(setting.acl().grants(),
                               [](const proto::Acl::Grant& grant) {
                                   return proto::Acl::Permission_IsValid(grant.permission()) &&
                                          proto::Acl::Grantee_IsValid(grant.grantee());
                               }) &&
           proto::Ownership::Rule_IsValid(setting.ownership().rule()) &&
           proto::Encryption::Kind_IsValid(encryption.kind()) &&
           encryption.kind() != proto::Encryption::CLIENT && is_one_line(encryption.key_id());
}

// `origin` is the bucket's id where it was first created. A bucket that is left out of the
// replication has only that and its name.
bool is_good_bucket(const proto::DescribedBucket& bucket) {
    return s3::is_valid_bucket_name(bucket.name()) && is_id(bucket.origin()) &&
           (bucket.is_left_out() || is_id(bucket.owner())) && meta::is_valid(bucket.lock()) &&
           std::ranges::all_of(bucket.settings(), is_good_setting);
}

bool is_good(const proto::Described& item) {
    if (item.has_entity()) return is_good_entity(item);
    if (item.has_key()) return is_good_key(item);
    if (item.has_bucket()) return is_good_bucket(item.bucket());
    if (item.has_master_key()) {
        const std::string& name = item.master_key().name();
        return !name.empty() && s3::ops::is_key_id(name) &&
               s3::ops::master_key_name_of(name) == name;
    }
    const proto::ClusterSettings& settings = item.cluster().settings();
    return item.has_cluster() && proto::Ownership::Rule_IsValid(settings.new_buckets()) &&
           meta::check_cors_origins(settings) &&
           proto::Compression::Mode_IsValid(settings.compression()) &&
           (!settings.has_max_retention() || meta::is_valid(settings.max_retention()));
}

}  // namespace
}  // namespace item_checks

std::string validation_error_of(const proto::Described& item) {
    proto::Described known = item;
    known.DiscardUnknownFields();
    if (known.ByteSizeLong() != item.ByteSizeLong()) {
        return "It has something that this release does not know. Upgrade this site.";
    }
    if (item_checks::is_good(item)) return {};
    return "It has a name, a policy or a value that this site does not take. Correct it at the "
           "first site, or upgrade this one.";
}

std::string validation_error_of(const proto::DescribedBucket& bucket) {
    proto::Described item;
    *item.mutable_bucket() = bucket;
    return validation_error_of(item);
}

}  // namespace hamster::description
