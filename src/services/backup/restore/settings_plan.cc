#include "backup/restore/settings_plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "backup/restore/copy_policy.h"
#include "base/ascii_case.h"
#include "crypto/digest.h"
#include "meta/schema/site.h"
#include "meta/view/bucket_settings.h"
#include "s3/auth/principals.h"
#include "s3/ops/encryption.h"
#include "sites/description_check.h"
#include "sites/description_text.h"

namespace hamster::backup {

namespace settings_planning {
namespace {

using proto::BucketSetting;
using proto::ClusterSettings;
using proto::Described;
using proto::DescribedBucket;
using proto::Entity;
using sites::are_alike;
using sites::entity_in;
using sites::found_in;
using sites::is_set;
using sites::quota_text;
using sites::setting_in;

constexpr std::size_t kMarkBytes = 7;  // of the random bytes at the end of a UUIDv7
constexpr std::string_view kNotAccepted = "is not restored: this release does not accept it";
constexpr std::string_view kStays = "exists here, differs, and stays as it is";

std::string mark_of_bucket(const DescribedBucket& wanted) {
    const std::string both = wanted.origin() + wanted.name();
    return crypto::sha256(base::as_bytes(both)).substr(0, kMarkBytes);
}

// Returns `kept`, with the fields of `more` that it has not set.
ClusterSettings filled(const ClusterSettings& kept, ClusterSettings more) {
    std::vector<const google::protobuf::FieldDescriptor*> fields;
    ClusterSettings::GetReflection()->ListFields(kept, &fields);
    for (const auto* field : fields) ClusterSettings::GetReflection()->ClearField(&more, field);
    more.MergeFrom(kept);
    return more;
}

// Returns false if there is another quota already.
bool fill_quota(proto::Quota* quota, const proto::Quota& wanted) {
    if (quota_text(*quota) == quota_text(proto::Quota())) *quota = wanted;
    return quota_text(*quota) == quota_text(wanted);
}

// The state machine dates what it creates, so dates are no difference.
bool is_same_entity(const Described& here, const Described& wanted) {
    Entity entity = entity_in(wanted);
    entity.set_created_ms(entity_in(here).created_ms());
    return are_alike(entity_in(here), entity) && here.secret() == wanted.secret();
}

bool is_same_key(const Described& here, Described wanted) {
    wanted.mutable_key()->set_created_ms(here.key().created_ms());
    wanted.mutable_key()->set_stopped_ms(here.key().stopped_ms());
    return are_alike(here, wanted);
}

std::vector<std::string_view> differing_parts(const DescribedBucket& a, const DescribedBucket& b) {
    std::vector<std::string_view> parts;
    if (a.owner() != b.owner()) parts.emplace_back("owner");
    if (a.versioning() != b.versioning()) parts.emplace_back("versioning");
    if (a.has_lock() != b.has_lock() || !are_alike(a.lock(), b.lock())) {
        parts.emplace_back("object-lock");
    }
    if (quota_text(a.quota()) != quota_text(b.quota())) parts.emplace_back("quota");
    for (const meta::BucketSettingRow& row : meta::bucket_settings()) {
        if (row.at_second_site == meta::AtSecondSite::kNotCopied) continue;
        if (are_alike(setting_in(a, row.kind), setting_in(b, row.kind))) continue;
        parts.push_back(row.name);
    }
    return parts;
}

class Planner {
  public:
    Planner(const SettingsInputs* inputs, RestoreStage stage)
        : inputs_(inputs), here_(*inputs->here), wanted_(*inputs->wanted), stage_(stage) {
        plan_.target = here_;
        for (const auto& [id, item] : here_.entities) {
            names_.insert(base::lower_case(sites::unique_name(entity_in(item))));
        }
        for (const auto& [id, item] : here_.keys) key_holders_.insert(item.key().user_id());
    }

    SettingsPlan all() && {
        const bool is_new_store =
            is_whole_store() && std::ranges::all_of(here_.buckets, [this](const auto& one) {
                return has_mark(one.first);
            });
        if (is_whole_store()) add_cluster(is_new_store);
        add_master_keys(is_new_store && is_last());
        for (const auto kind :
             {Entity::POLICY, Entity::GROUP, Entity::PROVIDER, Entity::ROLE, Entity::USER}) {
            for (const auto& [id, item] : wanted_.entities) {
                if (entity_in(item).kind() == kind) add_entity(item);
            }
        }
        for (const auto& [name, bucket] : wanted_.buckets) add_bucket(bucket);
        if (is_last()) {
            for (const auto& [id, key] : wanted_.keys) add_key(key);
        }
        return std::move(plan_);
    }

  private:
    [[nodiscard]] bool is_whole_store() const { return inputs_->scope.bucket.empty(); }
    [[nodiscard]] bool is_renamed() const {
        return !inputs_->scope.into.empty() && inputs_->scope.into != inputs_->scope.bucket;
    }
    [[nodiscard]] bool is_last() const { return stage_ == RestoreStage::kLast; }
    [[nodiscard]] bool has_mark(const std::string& name) const {
        const DescribedBucket* const wanted = found_in(wanted_.buckets, name);
        return wanted != nullptr &&
               plan_.target.bucket_ids.at(name).ends_with(mark_of_bucket(*wanted));
    }
    void differs(std::string_view kind, std::string_view name, std::string_view how) {
        plan_.differences.push_back(fmt::format("The {} {} {}.", kind, name, how));
    }

    void add_cluster(bool is_new_store) {
        const proto::DescribedCluster& wanted = wanted_.cluster;
        proto::DescribedCluster& next = plan_.target.cluster;
        if (is_new_store) {
            // The first must act on the versions, and the second before any bucket has a policy.
            ClusterSettings early;
            early.set_compression(wanted.settings().compression());
            early.set_blocks_public_access(wanted.settings().blocks_public_access());
            *next.mutable_settings() =
                filled(next.settings(), is_last() ? wanted.settings() : early);
        }
        if (is_new_store && is_last()) {
            fill_quota(next.mutable_root_quota(), wanted.root_quota());
            if (wanted.encrypts_all()) next.set_encrypts_all(true);
        }
        if (!are_alike(filled(wanted.settings(), next.settings()), next.settings()) ||
            (wanted.encrypts_all() && !next.encrypts_all()) ||
            quota_text(wanted.root_quota()) != quota_text(next.root_quota())) {
            plan_.differences.emplace_back(
                "The store's settings, its encryption or root's quota differ, and stay as they "
                "are.");
        } else if (!are_alike(wanted.settings(), next.settings())) {
            plan_.notes.emplace_back("This store has settings that the snapshot lacks. They stay.");
        }
        name_what_stays_behind();
    }

    void name_what_stays_behind() {
        const proto::DescribedCluster& wanted = wanted_.cluster;
        if (!wanted.remotes().empty()) {
            plan_.notes.push_back(
                fmt::format("Remotes are not restored: {}.", fmt::join(wanted.remotes(), ", ")));
        }
        if (!wanted.targets().empty()) {
            plan_.notes.push_back(fmt::format("Webhooks and the audit export are not restored: {}.",
                                              fmt::join(wanted.targets(), ", ")));
        }
        plan_.notes.emplace_back(
            "Root's key pairs, a second site and the plans of backups are not restored. To back "
            "this store up, run `hamster backup add`.");
        plan_.notes.emplace_back(
            "Revocations after the snapshot's moment are missing: keys, users and permissions that "
            "were taken away since then are back. Take them away again.");
    }

    void add_master_keys(bool may_disable) {
        for (const auto& [name, wanted] : wanted_.master_keys) {
            Described item;
            *item.mutable_master_key() = wanted;
            if (!sites::validation_error_of(item).empty()) {
                differs("master key", name, kNotAccepted);
                continue;
            }
            proto::DescribedMasterKey& next = plan_.target.master_keys[name];
            next.set_name(name);
            if (may_disable && wanted.disabled()) next.set_disabled(true);
            if (is_whole_store() && next.disabled() != wanted.disabled()) {
                differs("master key", name, kStays);
            }
        }
    }

    // Without one of its groups or policies, an identity could lack a Deny.
    [[nodiscard]] std::string_view obstacle_to(const Described& wanted) const {
        const Entity& entity = entity_in(wanted);
        const auto is_left = [this](const std::string& name) { return left_.contains(name); };
        if (!sites::validation_error_of(wanted).empty()) return kNotAccepted;
        if (names_.contains(base::lower_case(sites::unique_name(entity)))) {
            return "is not restored: another one has its name here";
        }
        if (std::ranges::any_of(entity.attached(), is_left) ||
            std::ranges::any_of(entity.groups(), is_left)) {
            return "is not restored, because one of its groups or policies is not";
        }
        return {};
    }

    // Returns what is wrong; empty if the entity is, or will be, as in the snapshot.
    std::string_view fill_entity(const Described& wanted) {
        const std::string& id = entity_in(wanted).id();
        if (!here_.entities.contains(id)) {
            if (const std::string_view why = obstacle_to(wanted); !why.empty()) return why;
            (plan_.target.entities[id] = wanted).mutable_entity()->clear_quota();
        }
        Described& next = plan_.target.entities.at(id);
        if (!is_same_entity(next, wanted)) return kStays;
        // A crash can come between the commands that create a user and disable it.
        if (wanted.entity().disabled() && !key_holders_.contains(id)) {
            next.mutable_entity()->set_disabled(true);
        }
        if (next.entity().disabled() != wanted.entity().disabled()) return kStays;
        if (!is_last()) return {};
        return fill_quota(next.mutable_entity()->mutable_quota(), wanted.entity().quota())
                   ? std::string_view()
                   : kStays;
    }

    void add_entity(const Described& wanted) {
        const Entity& entity = entity_in(wanted);
        if (entity.name() == meta::pairing_user_name(entity.id())) {
            of_pairings_.insert(entity.id());
            return;
        }
        const std::string_view why = fill_entity(wanted);
        if (why.empty()) return;
        differs(sites::kind_word(entity), entity.name(), why);
        left_.insert(entity.kind() == Entity::POLICY ? s3::arn_of(entity) : entity.id());
    }

    void add_key(const Described& wanted) {
        const std::string& id = wanted.key().access_key_id();
        const std::string& user_id = wanted.key().user_id();
        if (of_pairings_.contains(user_id)) return;
        const Described* const user = found_in(here_.entities, user_id);
        const Described* const saved_user = found_in(wanted_.entities, user_id);
        if (const Described* const here = found_in(here_.keys, id)) {
            if (!is_same_key(*here, wanted)) differs("key", id, kStays);
        } else if (!sites::validation_error_of(wanted).empty()) {
            differs("key", id, kNotAccepted);
        } else if (inputs_->is_root_key && inputs_->is_root_key(id)) {
            differs("key", id, "is not restored: root has this access key here");
        } else if (user == nullptr || saved_user == nullptr || left_.contains(user_id) ||
                   user->entity().disabled() != saved_user->entity().disabled()) {
            differs("key", id, "is not restored, because its user is not");
        } else {
            plan_.target.keys[id] = wanted;
        }
    }

    // Removes what belongs to the old place, or names the bucket as it was called there.
    DescribedBucket adapted(DescribedBucket bucket) {
        const std::string root(base::UserId{}.view());
        if (is_renamed()) {
            BucketSetting closed;
            closed.mutable_policy()->set_document(policy_for_copy(
                setting_in(bucket, BucketSetting::kPolicy).policy().document(), bucket.name()));
            sites::set_setting(&bucket, BucketSetting::kPolicy, closed);
            // An owner could remove that policy.
            bucket.set_owner(root);
        }
        for (const meta::BucketSettingRow& row : meta::bucket_settings()) {
            const bool stays_behind = row.at_second_site == meta::AtSecondSite::kNotCopied;
            if (!stays_behind || !is_set(setting_in(bucket, row.kind))) continue;
            sites::set_setting(&bucket, row.kind, {});
            plan_.notes.push_back(fmt::format("The setting `{}` of the bucket {} is not restored.",
                                              row.name, bucket.name()));
        }
        if (bucket.owner() != root && !plan_.target.entities.contains(bucket.owner())) {
            bucket.set_owner(root);
            plan_.notes.push_back(fmt::format(
                "The bucket {} belongs to root, because its owner is not here.", bucket.name()));
        }
        return bucket;
    }

    void fill_bucket(DescribedBucket* next, const DescribedBucket& wanted) const {
        const bool is_early = stage_ == RestoreStage::kBeforeVersions;
        next->set_lifecycle_rests(!is_last() || wanted.lifecycle_rests());
        if (wanted.versioning() != proto::VERSIONING_NEVER) {
            next->set_versioning(is_early ? proto::VERSIONING_ENABLED : wanted.versioning());
        }
        if (wanted.has_lock() && next->lock().ByteSizeLong() == 0) {
            *next->mutable_lock() = is_early ? proto::ObjectLock() : wanted.lock();
        }
        for (const BucketSetting& setting : wanted.settings()) {
            // What the policy denies must be denied from the first version on.
            if (is_early && !setting.has_compression() && !setting.has_policy()) continue;
            if (is_set(setting_in(*next, setting.setting_case()))) continue;
            sites::set_setting(next, setting.setting_case(), setting);
        }
        if (!is_early) fill_quota(next->mutable_quota(), wanted.quota());
    }

    void add_bucket(const DescribedBucket& saved) {
        const DescribedBucket wanted = adapted(saved);
        const std::string& name = wanted.name();
        if (!here_.buckets.contains(name)) {
            if (!sites::validation_error_of(wanted).empty()) {
                return differs("bucket", name, kNotAccepted);
            }
            std::string id = inputs_->new_bucket_id();
            id.replace(id.size() - kMarkBytes, kMarkBytes, mark_of_bucket(wanted));
            plan_.target.bucket_ids[name] = std::move(id);
            DescribedBucket& made = plan_.target.buckets[name];
            made.set_name(name);
            made.set_owner(wanted.owner());
            made.set_region(wanted.region());
        }
        DescribedBucket& next = plan_.target.buckets.at(name);
        // This is how a crash right after its creation leaves a bucket.
        const bool is_blank =
            next.settings().empty() && next.versioning() == proto::VERSIONING_NEVER;
        if (has_mark(name) && (next.lifecycle_rests() || is_blank)) fill_bucket(&next, wanted);
        if (is_set(setting_in(next, BucketSetting::kLifecycle)) && !next.lifecycle_rests()) {
            plan_.notes.push_back(fmt::format(
                "The lifecycle rules of the bucket {} may expire restored versions.", name));
        }
        if (is_renamed() && are_alike(setting_in(next, BucketSetting::kPolicy),
                                      setting_in(wanted, BucketSetting::kPolicy))) {
            plan_.notes.push_back(fmt::format(
                "Only root can use the bucket {}, because policies that deny access to {} by name "
                "do not apply to it. To open it, replace or delete its bucket policy as root.",
                name, inputs_->scope.bucket));
        }
        const auto parts = differing_parts(next, wanted);
        if (parts.empty()) return;
        // Whoever restores into one bucket that exists asks for its objects.
        (is_whole_store() ? plan_.differences : plan_.notes)
            .push_back(fmt::format("The bucket {} {}: {}.", name, kStays, fmt::join(parts, ", ")));
    }

    const SettingsInputs* inputs_;
    const sites::Description& here_;
    const sites::Description& wanted_;
    RestoreStage stage_;
    SettingsPlan plan_;
    std::set<std::string> names_;        // of the entities here
    std::set<std::string> key_holders_;  // the ids of the users that have keys here
    std::set<std::string> left_;  // what is not as in the snapshot: ARNs of policies, ids of others
    std::set<std::string> of_pairings_;  // the ids of the users as which another site has acted
};

}  // namespace
}  // namespace settings_planning

Result<sites::Description> settings_in_scope(const proto::BackedUpSettings& saved,
                                             const RestoreScope& scope) {
    sites::Description all;
    for (const proto::Described& item : saved.items()) {
        if (scope.bucket.empty() && sites::item_name(item).empty()) {
            return fail(Code::kUnsupported,
                        "the snapshot has settings of a later release: upgrade this store");
        }
        all.add(item);
    }
    if (scope.bucket.empty()) return all;
    const proto::DescribedBucket* const bucket = sites::found_in(all.buckets, scope.bucket);
    if (bucket == nullptr) {
        return fail(Code::kNotFound, "the snapshot has no bucket " + scope.bucket);
    }
    sites::Description one;
    const std::string& name = scope.into.empty() ? scope.bucket : scope.into;
    (one.buckets[name] = *bucket).set_name(name);
    const std::string master(s3::ops::master_of(
        sites::setting_in(*bucket, proto::BucketSetting::kEncryption).encryption().key_id()));
    if (!master.empty()) one.master_keys[master].set_name(master);
    return one;
}

SettingsPlan plan_settings(const SettingsInputs& inputs, RestoreStage stage) {
    return settings_planning::Planner(&inputs, stage).all();
}

}  // namespace hamster::backup
