#include "console/ops/bucket_cards.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <set>
#include <utility>

#include "admin/ops/protection.h"
#include "meta/schema/undo_window.h"
#include "meta/view/undo_windows.h"
#include "meta/view/usage.h"
#include "meta/view/write_times.h"
#include "s3/auth/acl.h"
#include "s3/auth/authorize.h"

namespace hamster::console {

namespace {

constexpr std::array<std::string_view, 4> kFileActions{"s3:GetObject", "s3:ListBucket",
                                                       "s3:ListBucketVersions", "s3:PutObject"};
// Placeholders for asking the authorizer about a file, bucket or version that need not exist.
constexpr std::string_view kAnyFile = "a";
constexpr std::string_view kAnyBucket = "any-name";
constexpr std::string_view kAnyVersion = "00000000000000000000000000000001";

std::vector<PolicyResource> resources_of_all(const s3::PolicyList& policies, const s3::Rights& who,
                                             std::span<const std::string_view> actions) {
    std::vector<PolicyResource> resources;
    for (const access::AttachedPolicy& one : policies.all())
        std::ranges::move(resources_in(*one.policy, who, actions), std::back_inserter(resources));
    return resources;
}

bool is_in_folder(const std::string& prefix, const std::vector<std::string>& folders) {
    return std::ranges::any_of(folders, [&prefix](const std::string& folder) {
        return (folder.empty() || folder.ends_with('/')) && prefix.starts_with(folder);
    });
}

std::string versioning_of(const proto::Bucket& bucket) {
    if (bucket.versioning() == proto::VERSIONING_NEVER) return "never";
    return bucket.versioning() == proto::VERSIONING_ENABLED ? "enabled" : "suspended";
}

std::optional<DefaultRetention> retention_of(const proto::ObjectLock& lock) {
    if (lock.mode() == proto::RETENTION_NONE) return std::nullopt;
    DefaultRetention retention{lock.mode() == proto::RETENTION_GOVERNANCE ? "GOVERNANCE"
                                                                          : "COMPLIANCE"};
    if (lock.days() != 0) retention.days = lock.days();
    if (lock.years() != 0) retention.years = lock.years();
    return retention;
}

// Whether the caller is shown the bucket's undo window: the recent days to which a "protected"
// bucket can be restored. Without it, the page would offer these callers what the window forbids,
// or hide a deadline from them.
bool is_concerned_by_window(const Hints& may) {
    return may.versioning.read || may.list_versions || may.remove || may.remove_versions ||
           may.remove_bucket || may.write || may.lifecycle.read;
}

Result<std::optional<VisibleWindow>> visible_window_of(const meta::View& view,
                                                       const proto::Bucket& bucket) {
    TRY_ASSIGN(const auto shown, admin::undo_window_of(view, bucket));
    TRY_ASSIGN(const auto stored, meta::undo_window_of(view, id_of(bucket)));
    if (!shown || !stored) return std::nullopt;
    return VisibleWindow{.days = shown->days,
                         .length_ms = meta::length_ms_of(stored->in_force()),
                         .keeps_older = shown->keeps_older,
                         .earliest = shown->earliest,
                         .next_days = shown->next_days,
                         .next_at = shown->next_at,
                         .erased_at = shown->erased_at};
}

}  // namespace

BucketCards::BucketCards(SessionClient* session_client, const meta::View* view)
    : session_client_(session_client),
      view_(view),
      rights_(&s3::access_rights_of(session_client->who())),
      lists_buckets_(session_client->may_of_service(*view, {})),
      resources_(resources_of_all(rights_->of_identity, *rights_, kFileActions)),
      leads_(resources_) {
    for (const s3::PolicyList* narrower : {&rights_->of_session, &rights_->of_key}) {
        // `has_all` marks root, who needs no policy of its own.
        for (PolicyResource& resource : resources_of_all(*narrower, *rights_, kFileActions)) {
            if (resource.is_one_bucket() || rights_->has_all) leads_.push_back(resource);
            resources_.push_back(std::move(resource));
        }
    }
}

bool BucketCards::may(const S3Request& request) {
    ++questions_;
    return session_client_->may(*view_, request);
}

bool BucketCards::may_read(const proto::Bucket& bucket, std::string_view setting) {
    return may(S3Request{.bucket = bucket.name()}.about(setting));
}

bool BucketCards::is_listed(const proto::Bucket& bucket) const {
    return sees_all() || (lists_buckets_ && bucket.owner() == session_client_->who().user.view());
}

bool BucketCards::may_create() {
    constexpr std::array<std::string_view, 1> kCreate{"s3:CreateBucket"};
    std::set<std::string> names{std::string(kAnyBucket)};
    for (const auto* policies : {&rights_->of_identity, &rights_->of_session, &rights_->of_key}) {
        for (const PolicyResource& resource : resources_of_all(*policies, *rights_, kCreate)) {
            std::string name;
            for (const char c : resource.bucket)
                name += c == '*' ? "aaa" : std::string(1, c == '?' ? 'a' : c);
            if (names.size() < kMostPrefixesTried) names.insert(std::move(name));
        }
    }
    return std::ranges::any_of(names, [this](const std::string& name) {
        return session_client_->may_of_service(*view_, {.method = "PUT", .bucket = name})
            .has_value();
    });
}

Result<std::vector<PolicyResource>> BucketCards::granted_in(const proto::Bucket& bucket) const {
    std::vector<PolicyResource> none;
    if (!bucket.has_policy()) return none;
    TRY_ASSIGN(const auto setting, view_->setting(id_of(bucket), proto::BucketSetting::kPolicy));
    if (!setting || !may_name(setting->policy().document(), *rights_)) return none;
    const auto parsed = session_client_->context()->policies.find(setting->policy().document(),
                                                                  access::PolicyKind::kBucket);
    return parsed ? resources_in(parsed->policy, *rights_, kFileActions) : none;
}

Result<bool> BucketCards::names_caller(const proto::Bucket& bucket) const {
    TRY_ASSIGN(const std::vector<PolicyResource> granted, granted_in(bucket));
    if (!granted.empty() || !bucket.has_acls()) return !granted.empty();
    TRY_ASSIGN(const auto setting, view_->setting(id_of(bucket), proto::BucketSetting::kAcl));
    const auto is_callers = [this](const proto::Acl::Grant& grant) {
        return grant.grantee() == proto::Acl::USER &&
               grant.user() == session_client_->who().user.view();
    };
    return setting && std::ranges::any_of(setting->acl().grants(), is_callers);
}

std::vector<std::string> BucketCards::listable(const std::string& bucket, const std::string& prefix,
                                               const std::vector<PolicyResource>& resources) {
    std::set<std::string> named;
    for (const PolicyResource& resource : resources) {
        named.insert(resource.lists.begin(), resource.lists.end());
        named.insert(resource.key_start);
    }
    std::vector<std::string> found;
    std::size_t tried = 0;
    for (const std::string& one : named) {
        if (one == prefix || !one.starts_with(prefix) || is_in_folder(one, found)) continue;
        if (++tried > kMostPrefixesTried) break;
        // Policies often name a folder with and without its slash.
        if (named.contains(one + "/") && may(Listing{bucket, one + "/"}.request())) continue;
        if (may(Listing{bucket, one}.request())) found.push_back(one);
    }
    return found;
}

Result<BucketCard> BucketCards::places_of(const proto::Bucket& bucket, const std::string& prefix) {
    BucketCard card;
    card.name = bucket.name();
    card.may_list = may(Listing{card.name, prefix}.request());
    if (card.may_list) return card;
    TRY_ASSIGN(std::vector<PolicyResource> resources, granted_in(bucket));
    std::ranges::copy_if(
        resources_, std::back_inserter(resources),
        [&card](const PolicyResource& resource) { return resource.is_in(card.name); });
    card.prefixes = listable(card.name, prefix, resources);

    std::set<std::pair<std::string, std::string>> files{{prefix, prefix + std::string(kAnyFile)}};
    for (const PolicyResource& resource : resources) {
        if (!resource.any_key.empty() && resource.key_start.starts_with(prefix) &&
            files.size() < kMostPrefixesTried) {
            files.emplace(resource.key_start, resource.any_key);
        }
    }
    std::vector<std::string>& unlisted = card.unlisted_prefixes;
    for (const auto& [start, key] : files) {
        if (is_in_folder(start, card.prefixes) || is_in_folder(start, unlisted) ||
            std::ranges::binary_search(card.prefixes, start) ||
            std::ranges::binary_search(unlisted, start)) {
            continue;
        }
        if (may(S3Request::of_object("PUT", card.name, key)) ||
            may(S3Request::of_object("GET", card.name, key))) {
            unlisted.push_back(start);
        }
    }
    return card;
}

Result<std::optional<VisibleUsage>> BucketCards::visible_usage_of(const proto::Bucket& bucket) {
    Listing all{.bucket = bucket.name(), .is_recursive = true};
    if (!may(all.request())) return std::nullopt;
    TRY_ASSIGN(const proto::BucketCounters counters, view_->counters(id_of(bucket)));
    const proto::Usage usage = meta::usage_of(counters);
    VisibleUsage visible{.objects = usage.objects()};
    all.of_versions = true;
    if (!may(all.request())) return visible;
    visible.bytes = usage.bytes();
    if (may_read(bucket, "uploads")) visible.uploads = usage.uploads();
    // These counts are shown only once they are complete.
    if (usage.uncounted_buckets() == 0) {
        visible.versions = meta::amount_of(usage).objects;
        visible.markers = usage.markers();
        if (bucket.has_lock() && may_read(bucket, "object-lock"))
            visible.locked_bytes = usage.locked_bytes();
    }
    if (!usage.has_quota()) return visible;
    TRY_ASSIGN(const proto::Quota quota, meta::quota_of(*view_, id_of(bucket)));
    if (quota.has_bytes()) visible.quota_bytes = quota.bytes();
    if (quota.has_objects()) visible.quota_objects = quota.objects();
    return visible;
}

// The effect of Block Public Access is shown without a permission of its own, because anybody can
// find it out by trying.
Result<std::optional<bool>> BucketCards::is_public(const proto::Bucket& bucket) {
    if (!may_read(bucket, "policyStatus")) return std::nullopt;
    const auto rules = s3::rules_of(&session_client_->context()->policies, *view_, bucket,
                                    s3::Identity::anonymous());
    if (!rules) return fail(Code::kIo, "the settings of a bucket cannot be read");
    if (rules->policy && rules->policy->is_public && rules->refusal.empty()) return true;
    if (!bucket.has_acls()) return false;
    if (!may_read(bucket, "acl")) return std::nullopt;
    TRY_ASSIGN(const auto setting, view_->setting(id_of(bucket), proto::BucketSetting::kAcl));
    return setting && !rules->ignores_public_acls && s3::is_public(setting->acl());
}

Result<void> BucketCards::add_facts(const proto::Bucket& bucket, BucketCard* card) {
    if (is_listed(bucket)) card->created_ms = view_->display_date_of_stamp(bucket.created_ms());
    if (may_read(bucket, "versioning")) card->versioning = versioning_of(bucket);
    if (card->versioning && bucket.is_protected()) card->is_protected = true;
    if (may_read(bucket, "object-lock")) card->has_lock = bucket.has_lock();
    TRY_ASSIGN(card->is_public, is_public(bucket));
    TRY_ASSIGN(card->usage, visible_usage_of(bucket));
    // The bytes are known to exactly those who may list all versions.
    if (!card->usage || !card->usage->bytes) return {};
    TRY_ASSIGN(const proto::BucketCounters counters, view_->counters(id_of(bucket)));
    TRY_ASSIGN(const meta::WriteTimes writes,
               meta::write_times_of(*view_, id_of(bucket), counters));
    card->last_write_ms = writes.last_ms;
    if (writes.is_overdue(session_client_->context()->metadata->date_now()))
        card->is_write_overdue = true;
    return {};
}

Hints BucketCards::hints_at(const proto::Bucket& bucket, const std::string& prefix) {
    const std::string& name = bucket.name();
    const auto file = [&](std::string_view method, std::string_view version = {}) {
        return S3Request::of_object(method, name, prefix + std::string(kAnyFile), version);
    };
    const auto of_file = [&](std::string_view what) {
        return SettingHint{may(file("GET").about(what)), may(file("PUT").about(what))};
    };
    const auto of_bucket = [&](std::string_view what) {
        const S3Request put{.method = "PUT", .bucket = name};
        return SettingHint{may_read(bucket, what), may(put.about(what))};
    };
    const S3Request uploads{.bucket = name, .query = {{"prefix", prefix, true}}};
    S3Request bypass = file("DELETE", kAnyVersion);
    bypass.headers.push_back({"x-amz-bypass-governance-retention", "true"});
    return {.list = may(Listing{name, prefix}.request()),
            .list_versions = may(Listing{name, prefix, false, true}.request()),
            .list_uploads = may(uploads.about("uploads")),
            .read = may(file("GET")),
            .read_versions = may(file("GET", kAnyVersion)),
            .write = may(file("PUT")),
            .remove = may(file("DELETE")),
            .remove_versions = may(file("DELETE", kAnyVersion)),
            .bypass_governance = bucket.has_lock() && may(bypass),
            .remove_bucket = may({.method = "DELETE", .bucket = name}),
            .file_tags = of_file("tagging"),
            .retention = of_file("retention"),
            .legal_hold = of_file("legal-hold"),
            .versioning = of_bucket("versioning"),
            .lock = of_bucket("object-lock"),
            .lifecycle = of_bucket("lifecycle"),
            .encryption = of_bucket("encryption"),
            .cors = of_bucket("cors"),
            .tags = of_bucket("tagging"),
            .policy = of_bucket("policy"),
            .public_access = of_bucket("publicAccessBlock"),
            .notifications = of_bucket("notification"),
            .replication = of_bucket("replication")};
}

Result<BucketDetails> BucketCards::details_of(const proto::Bucket& bucket,
                                              const std::string& prefix) {
    BucketDetails details;
    TRY_ASSIGN(details.card, places_of(bucket, prefix));
    TRY(add_facts(bucket, &details.card));
    if (may_read(bucket, "acl")) {
        TRY_ASSIGN(details.owner, meta::name_of_owner(*view_, s3::owner_of(bucket)));
    }
    details.may = hints_at(bucket, prefix);
    if (bucket.is_protected() && is_concerned_by_window(details.may)) {
        details.card.is_protected = true;
        TRY_ASSIGN(details.window, visible_window_of(*view_, bucket));
    }
    if (details.may.lock.read) details.default_retention = retention_of(bucket.lock());
    if (details.may.encryption.read) {
        TRY_ASSIGN(const auto own,
                   view_->setting(id_of(bucket), proto::BucketSetting::kEncryption));
        TRY_ASSIGN(const auto all, view_->encryption());
        const char* const other = all && all->is_on() ? "cluster" : "nobody";
        const bool has_default = own && own->encryption().kind() != proto::Encryption::NONE;
        details.encrypted_by = has_default ? "bucket" : other;
    }
    if (details.may.replication.read) {
        // From whom the bucket accepts replicas.
        TRY_ASSIGN(details.replicas, admin::replica_consent_of(*view_, bucket));
    }
    return details;
}

}  // namespace hamster::console
