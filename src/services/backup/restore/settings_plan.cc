#include "backup/restore/settings_plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <set>
#include <utility>

#include "backup/restore/copy_policy.h"
#include "backup/restore/namesakes.h"
#include "backup/restore/settings_commands.h"
#include "base/ascii_case.h"
#include "description/text.h"
#include "description/validation.h"
#include "iam/open_roles.h"
#include "iam/rules.h"
#include "meta/schema/site.h"
#include "meta/view/bucket_settings.h"
#include "meta/view/restored_store.h"
#include "s3/auth/built_in_policies.h"
#include "s3/auth/principals.h"

namespace hamster::backup {

namespace settings_planning {
namespace {

using description::are_alike;
using description::entity_in;
using description::found_in;
using description::is_set;
using description::quota_text;
using description::setting_in;
using proto::BucketSetting;
using proto::ClusterSettings;
using proto::Described;
using proto::DescribedBucket;
using proto::Entity;

constexpr std::string_view kNotAccepted = "is not restored: this release does not accept it";
constexpr std::string_view kStays = "exists here, differs, and stays as it is";
constexpr std::string_view kRevoked = "was deleted after the snapshot, and stays deleted";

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
    // When it was last made inactive or active.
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
        // Settings that not even a second site (a replica of the store) gets are not compared.
        if (row.at_second_site == meta::AtSecondSite::kNotCopied) continue;
        if (are_alike(setting_in(a, row.kind), setting_in(b, row.kind))) continue;
        parts.push_back(row.name);
    }
    return parts;
}

bool expires_versions(const DescribedBucket& bucket) {
    const auto expires = [](const proto::Lifecycle::Rule& rule) {
        return rule.is_enabled() && (rule.has_days() || rule.has_date_ms() || rule.lone_markers() ||
                                     rule.has_noncurrent_days() || rule.has_newer_versions());
    };
    return std::ranges::any_of(setting_in(bucket, BucketSetting::kLifecycle).lifecycle().rules(),
                               expires);
}

// Returns the setting with only those of its rules that name a paused sender.
BucketSetting rules_for_paused(const BucketSetting& saved, const PausedSenders& paused) {
    BucketSetting kept;
    for (const auto& rule : saved.notifications().rules()) {
        if (!paused.webhooks.contains(rule.webhook())) continue;
        *kept.mutable_notifications()->add_rules() = rule;
        kept.mutable_notifications()->set_skips_test(saved.notifications().skips_test());
    }
    for (const auto& rule : saved.replication().rules()) {
        if (!paused.remotes.contains(rule.remote())) continue;
        *kept.mutable_replication()->add_rules() = rule;
        kept.mutable_replication()->set_role(saved.replication().role());
    }
    return kept;
}

// The rule for a second site does not count, because the pairing of the two sites makes it.
std::ptrdiff_t count_rules(const BucketSetting& setting) {
    if (!setting.has_replication() && !setting.has_notifications()) return is_set(setting) ? 1 : 0;
    return setting.notifications().rules_size() +
           std::ranges::count(setting.replication().rules(), 0U,
                              &proto::Replication::Rule::pairing);
}

// A line of the report has a limit, and half a policy would be of no use.
std::string policy_to_show(const std::string& document) {
    constexpr std::size_t kMostBytes = 1200;
    const auto policy = access::parse_policy(document, access::PolicyKind::kBucket);
    if (!policy) return document;
    boost::system::error_code error;
    std::string line = boost::json::serialize(boost::json::parse(document, error));
    if (line.size() <= kMostBytes) return line;
    std::set<std::string> grantees;
    for (const access::Statement& statement : policy->statements) {
        if (statement.effect != access::Effect::kAllow) continue;
        for (const access::Principal& one : statement.principals) grantees.insert(one.text);
    }
    return fmt::format("it is in the snapshot's file store/settings.pb, and admits {}",
                       fmt::join(grantees, ", "));
}

class Planner {
  public:
    Planner(const SettingsInputs* inputs, RestoreStage stage)
        : inputs_(inputs),
          here_(*inputs->here),
          wanted_(inputs->saved->description),
          history_(inputs->history),
          stage_(stage),
          later_(later_principals(here_, inputs->saved->principals)) {
        plan_.target = here_;
        for (const auto& [id, item] : here_.entities) {
            names_.insert(base::lower_case(description::unique_name(entity_in(item))));
        }
        for (const auto& [id, item] : here_.keys) key_holders_.insert(item.key().user_id());
    }

    SettingsPlan all() && {
        const bool is_new_store = is_whole_store() && !history_.had_the_settings &&
                                  std::ranges::all_of(here_.buckets, [this](const auto& one) {
                                      return has_mark(one.first);
                                  });
        if (is_whole_store()) add_cluster(is_new_store);
        if (is_last()) disable_new_master_keys();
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
            if (!history_.had_the_settings) add_grants();
        }
        if (is_whole_store() && history_.had_earlier_settings) name_revoked_in_between();
        return std::move(plan_);
    }

  private:
    [[nodiscard]] bool is_whole_store() const { return inputs_->saved->is_whole_store; }
    [[nodiscard]] bool is_renamed() const { return !inputs_->saved->renamed_from.empty(); }
    [[nodiscard]] bool is_last() const { return stage_ == RestoreStage::kLast; }
    // Whether a restore has made the bucket from the snapshot's, as the end of its id shows.
    [[nodiscard]] bool has_mark(const std::string& name) const {
        const DescribedBucket* const wanted = found_in(wanted_.buckets, name);
        return wanted != nullptr && is_restored_from(plan_.target.bucket_ids.at(name), *wanted);
    }
    // Whoever restores one bucket asks for its objects. So a difference in its settings is then
    // only a note, and does not make the restore incomplete.
    void bucket_differs(std::string text) {
        (is_whole_store() ? plan_.differences : plan_.notes).push_back(std::move(text));
    }
    // Removes the grants to later users and roles that have a name from the snapshot.
    void void_grants_of(std::string_view kind, const std::string& name, access::PolicyKind policy,
                        std::string* document) {
        const auto names = void_grants(later_, policy, document);
        if (names.empty()) return;
        plan_.notes.push_back(fmt::format(
            "The {} {} does not get back its grants to {}, because these were for an earlier user "
            "or role of that name. To give the present one access, set the policy again.",
            kind, name, fmt::join(names, ", ")));
    }
    void differs(std::string_view kind, std::string_view name, std::string_view how) {
        plan_.differences.push_back(fmt::format("The {} {} {}.", kind, name, how));
    }

    // Restores the records of what each declaration (a file of `hamster apply`) has granted. A
    // restored bucket has a new id, and `origin` is its first one. That of a webhook is not known
    // yet.
    void add_grants() {
        for (auto [name, record] : wanted_.grants) {
            if (record.kind() == "bucket") {
                const DescribedBucket* const saved = found_in(wanted_.buckets, record.name());
                if (saved == nullptr || saved->origin() != record.id() ||
                    !plan_.target.buckets.contains(record.name()) || !has_mark(record.name())) {
                    continue;
                }
                record.set_id(plan_.target.bucket_ids.at(record.name()));
            } else if (record.kind() == "webhook") {
                if (!inputs_->paused.webhooks.contains(record.name())) continue;
                record.clear_id();
            }
            plan_.target.grants.try_emplace(name, std::move(record));
        }
    }

    void add_cluster(bool is_new_store) {
        const proto::DescribedCluster& wanted = wanted_.cluster;
        proto::DescribedCluster& next = plan_.target.cluster;
        if (is_new_store) {
            // These two are set early: compression must apply to the restored versions, and public
            // access must be blocked before any bucket has a policy.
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
            const auto commands = commands_to_set(wanted, next);
            std::string text =
                "The store's settings, its encryption or root's quota differ, and stay as they "
                "are: a restore sets them only once, and only in a store without other buckets.";
            if (!commands.empty()) {
                text +=
                    fmt::format(" To get the snapshot's, run `{}`.", fmt::join(commands, "`, `"));
            }
            plan_.differences.push_back(std::move(text));
        } else if (!are_alike(wanted.settings(), next.settings())) {
            plan_.notes.emplace_back("This store has settings that the snapshot lacks. They stay.");
        }
        name_what_stays_behind();
    }

    void name_what_stays_behind() {
        if (history_.had_the_settings) return;
        const proto::DescribedCluster& wanted = wanted_.cluster;
        if (!inputs_->saved->senders && !wanted.remotes().empty()) {
            plan_.notes.push_back(
                fmt::format("The snapshot lacks the settings of these remotes: {}.",
                            fmt::join(wanted.remotes(), ", ")));
        }
        if (!inputs_->saved->senders && !wanted.targets().empty()) {
            plan_.notes.push_back(
                fmt::format("The snapshot lacks the settings of webhooks and the audit export: {}.",
                            fmt::join(wanted.targets(), ", ")));
        }
        plan_.notes.emplace_back(
            "Root's key pairs, a second site and the destinations of alerts are not restored.");
        plan_.notes.emplace_back(
            "Revocations after the snapshot's moment are missing: keys, users and permissions that "
            "were taken away since then are back. Take them away again.");
    }

    // The versions of any bucket may have needed them, so the scope does not matter.
    void disable_new_master_keys() {
        for (const std::string& name : history_.new_master_keys) {
            plan_.target.master_keys.at(name).set_disabled(true);
            plan_.notes.push_back(
                fmt::format("The named key {0} is disabled, as in the snapshot. To read its "
                            "objects, run `hamster kms key enable {0}`.",
                            name));
        }
    }

    void add_master_keys(bool may_disable) {
        for (const auto& [name, wanted] : wanted_.master_keys) {
            Described item;
            *item.mutable_master_key() = wanted;
            if (!description::validation_error_of(item).empty()) {
                differs("named key", name, kNotAccepted);
                continue;
            }
            proto::DescribedMasterKey& next = plan_.target.master_keys[name];
            next.set_name(name);
            if (may_disable && wanted.disabled()) next.set_disabled(true);
            if (is_whole_store() && next.disabled() != wanted.disabled()) {
                differs("named key", name, kStays);
            }
        }
    }

    // The consent to such a role was given for the identities of the snapshot's store. Token
    // rules do not count, because the key of a token without a role cannot assume one.
    [[nodiscard]] bool opens_admin_role_to_others(const Entity& role) const {
        if (role.kind() != Entity::ROLE) return false;
        std::vector<Entity> attached;
        const auto add_if_attached = [&](const Entity& one) {
            if (one.kind() == Entity::POLICY && iam::has(role.attached(), s3::arn_of(one)))
                attached.push_back(one);
        };
        for (const Entity& one : s3::built_in_policies()) add_if_attached(one);
        for (const auto& [id, item] : plan_.target.entities) add_if_attached(entity_in(item));
        const auto is_other = [this](const auto& one) {
            const Entity::Kind kind = entity_in(one.second).kind();
            return (kind == Entity::USER || kind == Entity::ROLE) &&
                   !wanted_.entities.contains(one.first);
        };
        return iam::is_open_admin_role(role, attached) &&
               std::ranges::any_of(here_.entities, is_other);
    }

    // Without one of its groups or policies, an identity could lack a Deny.
    [[nodiscard]] std::string_view obstacle_to(const Described& wanted) const {
        const Entity& entity = entity_in(wanted);
        const auto is_left = [this](const std::string& name) { return left_.contains(name); };
        if (history_.revoked.contains(description::item_name(wanted))) return kRevoked;
        if (!description::validation_error_of(wanted).empty()) return kNotAccepted;
        if (names_.contains(base::lower_case(description::unique_name(entity)))) {
            return "is not restored: another one has its name here";
        }
        if (std::ranges::any_of(entity.attached(), is_left) ||
            std::ranges::any_of(entity.groups(), is_left)) {
            return "is not restored, because one of its groups or policies is not";
        }
        if (opens_admin_role_to_others(entity)) {
            return "is not restored: it has admin actions and trusts the whole account, which here "
                   "has users or roles that the snapshot lacks. Create it with a trust policy that "
                   "names its users";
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

    void add_entity(Described wanted) {
        const Entity& entity = entity_in(wanted);
        // The other site of a pairing has signed its requests as this user.
        if (entity.name() == meta::pairing_user_name(entity.id())) {
            of_pairings_.insert(entity.id());
            return;
        }
        if (entity.kind() == Entity::ROLE) {
            void_grants_of("role", entity.name(), access::PolicyKind::kTrust,
                           wanted.mutable_entity()->mutable_entity()->mutable_trust_policy());
        }
        const std::string_view why = fill_entity(wanted);
        if (why.empty()) return;
        differs(description::kind_word(entity), entity.name(), why);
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
        } else if (history_.revoked.contains(description::item_name(wanted))) {
            differs("key", id, kRevoked);
        } else if (!description::validation_error_of(wanted).empty()) {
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

    // An earlier snapshot has brought them, and this one lacks them. A restore deletes nothing, so
    // the operator must. What was created after this snapshot's moment is this store's own.
    void name_revoked_in_between() {
        constexpr std::string_view kSurplus =
            "is not in this snapshot, and still works here. If an earlier snapshot has brought it, "
            "it was revoked since: delete it";
        const auto is_old = [this](const Described* item) {
            return item != nullptr && entity_in(*item).created_ms() <= inputs_->saved->moment_ms;
        };
        for (const auto& [id, item] : here_.entities) {
            if (wanted_.entities.contains(id) || !is_old(&item)) continue;
            differs(description::kind_word(entity_in(item)), entity_in(item).name(), kSurplus);
        }
        for (const auto& [id, item] : here_.keys) {
            if (!wanted_.keys.contains(id) &&
                is_old(found_in(here_.entities, item.key().user_id()))) {
                differs("key", id, kSurplus);
            }
        }
    }

    void adapt_policy(DescribedBucket* bucket) {
        BucketSetting policy = setting_in(*bucket, BucketSetting::kPolicy);
        if (is_renamed()) {
            const std::string closed = policy_for_copy(policy.policy().document(), bucket->name());
            policy.mutable_policy()->set_document(closed);
            // An owner could remove that policy.
            bucket->set_owner(std::string(base::UserId{}.view()));
        }
        if (!is_set(policy)) return;
        void_grants_of("bucket", bucket->name(), access::PolicyKind::kBucket,
                       policy.mutable_policy()->mutable_document());
        description::set_setting(bucket, BucketSetting::kPolicy, std::move(policy));
    }

    [[nodiscard]] bool gets_settings(const std::string& bucket) const {
        const DescribedBucket* const here = found_in(here_.buckets, bucket);
        return here == nullptr || is_unfinished(*here);
    }

    // A setting of the snapshot's store kept the bucket closed, and this store lacks it.
    void keep_blocked(DescribedBucket* bucket) {
        if (!inputs_->saved->blocked_public_access ||
            plan_.target.cluster.settings().blocks_public_access() || !may_be_public(*bucket)) {
            return;
        }
        // A repeated restore finds the bucket as the first one has closed it.
        const std::string& name = bucket->name();
        if (!gets_settings(name) &&
            (!has_mark(name) ||
             is_set(setting_in(here_.buckets.at(name), BucketSetting::kPublicAccess)))) {
            return;
        }
        description::set_setting(bucket, BucketSetting::kPublicAccess, {});
        plan_.notes.push_back(
            fmt::format("The bucket {} has Block Public Access, because the snapshot's store had "
                        "block-public-access on, and this one has not.",
                        bucket->name()));
    }

    // The store has had this bucket, and has deleted it. Nothing records which of its grants were
    // revoked before that, so it gets none of them.
    void withhold_grants(DescribedBucket* bucket) {
        const std::string& name = bucket->name();
        if (!history_.had_the_settings || is_renamed() || !gets_settings(name)) return;
        if (may_be_public(*bucket)) {
            description::set_setting(bucket, BucketSetting::kPublicAccess, {});
            bucket_differs(fmt::format(
                "The bucket {} was open to the public, which may have been ended after the "
                "snapshot. So it has Block Public Access.",
                name));
        }
        if (!setting_in(*bucket, BucketSetting::kAcl).acl().grants().empty()) {
            description::set_setting(bucket, BucketSetting::kAcl, {});
            bucket_differs(fmt::format(
                "The bucket {} does not get back the grants of its ACL, which may have been "
                "revoked after the snapshot.",
                name));
        }
        const std::string saved = setting_in(*bucket, BucketSetting::kPolicy).policy().document();
        const std::string denials = only_denials(saved);
        if (denials == saved) return;
        BucketSetting policy;
        if (!denials.empty()) policy.mutable_policy()->set_document(denials);
        description::set_setting(bucket, BucketSetting::kPolicy, std::move(policy));
        bucket_differs(fmt::format(
            "The bucket {} does not get back the Allow statements of its policy, which may have "
            "been revoked after the snapshot. To grant that access again, put the policy: {}",
            name, policy_to_show(saved)));
    }

    // Removes what belongs to the old store, or would give somebody access.
    DescribedBucket adapted(DescribedBucket bucket) {
        adapt_policy(&bucket);
        keep_blocked(&bucket);
        withhold_grants(&bucket);
        for (const meta::BucketSettingRow& row : meta::bucket_settings()) {
            if (row.at_second_site != meta::AtSecondSite::kNotCopied) continue;
            description::set_setting(
                &bucket, row.kind, rules_for_paused(setting_in(bucket, row.kind), inputs_->paused));
        }
        const std::string root(base::UserId{}.view());
        if (bucket.owner() != root && !plan_.target.entities.contains(bucket.owner())) {
            bucket.set_owner(root);
            plan_.notes.push_back(fmt::format(
                "The bucket {} belongs to root, because its owner is not here.", bucket.name()));
        }
        return bucket;
    }

    [[nodiscard]] bool is_unfinished(const DescribedBucket& bucket) const {
        if (!has_mark(bucket.name())) return false;
        if (const auto* const restored = found_in(history_.restored_buckets, bucket.name())) {
            return !restored->is_done();
        }
        // Below level 21 (the cluster's format version) no progress is stored. There a bucket
        // counts as unfinished if its lifecycle is paused (`lifecycle_rests`), or if it has no
        // settings at all, as after a crash right after its creation.
        return bucket.lifecycle_rests() ||
               (bucket.settings().empty() && bucket.versioning() == proto::VERSIONING_NEVER);
    }

    [[nodiscard]] bool is_due(const BucketSetting& setting) const {
        if (setting.has_notifications() || setting.has_replication()) return is_last();
        // What the policy denies must be denied from the first version on.
        return stage_ != RestoreStage::kBeforeVersions || setting.has_compression() ||
               setting.has_policy();
    }

    void fill_bucket(DescribedBucket* next, const DescribedBucket& wanted) {
        plan_.unfinished_buckets.insert(wanted.name());
        const bool is_early = stage_ == RestoreStage::kBeforeVersions;
        if (wanted.versioning() != proto::VERSIONING_NEVER) {
            // Versioning stays enabled while the versions are copied, even if it was suspended.
            next->set_versioning(is_early ? proto::VERSIONING_ENABLED : wanted.versioning());
        }
        if (wanted.has_lock() && next->lock().ByteSizeLong() == 0) {
            // The default retention comes after the versions, so that they keep their own.
            *next->mutable_lock() = is_early ? proto::ObjectLock() : wanted.lock();
        }
        const auto* const restored = found_in(history_.restored_buckets, wanted.name());
        // A bit for each kind of setting that anybody has put or deleted since the restore began.
        const std::uint64_t settled = restored != nullptr ? restored->settled_kinds() : 0;
        for (const BucketSetting& setting : wanted.settings()) {
            const description::SettingKind kind = setting.setting_case();
            const bool is_settled =
                (settled & meta::bit_of_kind(static_cast<std::uint32_t>(kind))) != 0;
            if (!is_due(setting) || is_settled || is_set(setting_in(*next, kind))) continue;
            description::set_setting(next, kind, setting);
        }
        if (!is_early) fill_quota(next->mutable_quota(), wanted.quota());
        // Lifecycle rules stay paused, because one of them may have deleted what is being restored.
        // A bucket without such rules must not stay paused, or those that it gets later would never
        // act.
        next->set_lifecycle_rests(!is_last() || wanted.lifecycle_rests() ||
                                  expires_versions(*next));
    }

    void add_bucket(const DescribedBucket& saved) {
        const DescribedBucket wanted = adapted(saved);
        const std::string& name = wanted.name();
        if (!here_.buckets.contains(name)) {
            if (!description::validation_error_of(wanted).empty()) {
                return differs("bucket", name, kNotAccepted);
            }
            plan_.target.bucket_ids[name] = marked_bucket_id(inputs_->new_bucket_id(), wanted);
            DescribedBucket& made = plan_.target.buckets[name];
            made.set_name(name);
            made.set_owner(wanted.owner());
            made.set_region(wanted.region());
        }
        DescribedBucket& next = plan_.target.buckets.at(name);
        if (is_unfinished(next)) fill_bucket(&next, wanted);
        note_on_bucket(next, saved);
        if (is_renamed() && are_alike(setting_in(next, BucketSetting::kPolicy),
                                      setting_in(wanted, BucketSetting::kPolicy))) {
            plan_.notes.push_back(fmt::format(
                "Only root can use the bucket {}, because policies that deny access to {} by name "
                "do not apply to it. To open it, replace or delete its bucket policy as root.",
                name, inputs_->saved->renamed_from));
        }
        const auto parts = differing_parts(next, wanted);
        if (parts.empty()) return;
        bucket_differs(fmt::format("The bucket {} {}: {}.", name, kStays, fmt::join(parts, ", ")));
    }

    void note_on_bucket(const DescribedBucket& next, const DescribedBucket& saved) {
        const std::string& name = next.name();
        if (next.lifecycle_rests()) {
            plan_.notes.push_back(
                fmt::format("The lifecycle rules of the bucket {0} are paused. Check them, and "
                            "then run `hamster import wake {0}`.",
                            name));
        } else if (expires_versions(next)) {
            plan_.notes.push_back(fmt::format(
                "The lifecycle rules of the bucket {} may expire restored versions.", name));
        }
        for (const meta::BucketSettingRow& row : meta::bucket_settings()) {
            if (row.at_second_site != meta::AtSecondSite::kNotCopied) continue;
            if (count_rules(setting_in(next, row.kind)) <
                count_rules(setting_in(saved, row.kind))) {
                plan_.notes.push_back(fmt::format(
                    "The setting `{}` of the bucket {} is not restored.", row.name, name));
            }
        }
    }

    const SettingsInputs* inputs_;
    const description::Description& here_;
    const description::Description& wanted_;
    const StoreHistory& history_;
    RestoreStage stage_;
    std::vector<Entity> later_;  // the users and roles here that the snapshot does not know
    SettingsPlan plan_;
    std::set<std::string> names_;        // of the entities here
    std::set<std::string> key_holders_;  // the ids of the users that have keys here
    std::set<std::string> left_;  // what is not as in the snapshot: ARNs of policies, ids of others
    std::set<std::string> of_pairings_;  // the ids of the users as which another site has acted
};

}  // namespace
}  // namespace settings_planning

SettingsPlan plan_settings(const SettingsInputs& inputs, RestoreStage stage) {
    return settings_planning::Planner(&inputs, stage).all();
}

}  // namespace hamster::backup
