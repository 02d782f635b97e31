// Plans the next metadata command that brings the cluster's settings, a master key, a webhook, a
// remote (another S3 store to replicate to) or a destination of alerts closer to its declaration,
// its desired configuration (next_command.h). The feed is the audit log.
#include <fmt/format.h>

#include <utility>

#include "declaration/apply/next_command.h"
#include "keys/encryption_rule.h"
#include "meta/schema/retention_limit.h"
#include "meta/view/usage.h"
#include "s3/front/context.h"

namespace hamster::declaration {

namespace {

using proto::ClusterSettings;

// The setting max-retention also shortens the default retention of buckets, so a change that would
// do that is refused.
iam::Outcome<> check_retention_limit(const PlanContext& at, const ClusterSettings& now,
                                     const ClusterSettings& goal) {
    if (description::are_alike(now.max_retention(), goal.max_retention())) return {};
    if (at.caller != nullptr)
        return invalid_input(
            at.node->rules->socket_only_error("the setting max-retention").context);
    const std::uint64_t now_ms = at.node->metadata->date_now();
    proto::ObjectLock longest;
    longest.set_mode(proto::RETENTION_COMPLIANCE);
    longest.set_days(now.max_retention().days());
    longest.set_years(now.max_retention().years());
    if (now.has_max_retention() && !meta::why_too_long(goal, longest, now_ms)) return {};
    TRY_ASSIGN(const auto buckets, at.view.buckets(std::nullopt, "", "", SIZE_MAX));
    for (const proto::Bucket& bucket : buckets) {
        if (!meta::why_too_long(goal, bucket.lock(), now_ms)) continue;
        if (at.may_pass_retention_limit.contains(bucket.name())) continue;
        return invalid_input(fmt::format(
            "max-retention would shorten the default retention of the bucket {}, and apply weakens "
            "no lock. If you mean it, use `hamster settings set` with -force",
            bucket.name()));
    }
    return {};
}

iam::Outcome<> check_settings(PlanContext& at, const DeclaredCluster& wanted,
                              const ClusterSettings& now, const ClusterSettings& goal) {
    for (const auto& [number, line] : wanted.named) {
        at.line = line;
        if (number == ClusterSettings::kMaxRetentionFieldNumber) {
            TRY(check_retention_limit(at, now, goal));
        }
        const bool is_size = number == ClusterSettings::kFeedBytesFieldNumber;
        if (!is_size && number != ClusterSettings::kFeedAgeMsFieldNumber) continue;
        TRY(at.node->rules->check_feed_setting(at, is_size, now, goal));
    }
    at.line = wanted.line;
    return {};
}

}  // namespace

Next next_command(PlanContext& at, const DeclaredCluster& wanted) {
    description::Description now;
    TRY_ASSIGN(*now.cluster.mutable_settings(), at.view.settings());
    TRY_ASSIGN(*now.cluster.mutable_root_quota(), meta::quota_of(at.view, base::UserId{}));
    description::Description goal = now;
    copy_named(wanted.settings, wanted.named, goal.cluster.mutable_settings());
    // This is the default undo window: the recent days to which a new bucket can be restored.
    // `day_ms` is the length of a day in tests, and otherwise 0.
    if (goal.cluster.settings().has_protects_new_buckets()) {
        const proto::Protection& present = now.cluster.settings().protects_new_buckets();
        proto::Protection& window =
            *goal.cluster.mutable_settings()->mutable_protects_new_buckets();
        window.set_day_ms(window.days() == present.days() ? present.day_ms()
                                                          : at.node->s3->lifecycle_day_ms);
    }
    if (at.defers_retention_limit) {
        goal.cluster.mutable_settings()->clear_max_retention();
        if (now.cluster.settings().has_max_retention())
            *goal.cluster.mutable_settings()->mutable_max_retention() =
                now.cluster.settings().max_retention();
    }
    if (wanted.root_quota) *goal.cluster.mutable_root_quota() = *wanted.root_quota;
    std::vector<proto::Command> commands = at.commands(now, goal);
    proto::Command next = commands.empty() ? proto::Command() : std::move(commands.front());
    if (next.has_set_cluster_settings()) {
        TRY(check_settings(at, wanted, now.cluster.settings(), goal.cluster.settings()));
        // This makes the command a compare-and-swap.
        *next.mutable_set_cluster_settings()->mutable_instead_of() = now.cluster.settings();
    }
    if (!commands.empty() || !wanted.encrypts_all) return next;
    if (*wanted.encrypts_all) {
        const auto allowed = keys::check_may_encrypt_all(*at.node->key_ring, at.view);
        if (!allowed && allowed.error().code == Code::kPrecondition)
            return invalid_input(allowed.error().context);
        TRY(allowed);
    }
    // As long as no setting is stored, an external master key switches encryption on. So the file's
    // choice is then stored even if it is off.
    TRY_ASSIGN(const auto rule, at.view.encryption());
    const bool is_open = !rule && at.node->key_ring->wrapper() != nullptr;
    if (is_open || *wanted.encrypts_all != (rule && rule->is_on())) {
        next.mutable_set_encryption()->mutable_encryption()->set_is_on(*wanted.encrypts_all);
    }
    return next;
}

Next next_command(PlanContext& at, const DeclaredMasterKey& wanted) {
    TRY_ASSIGN(const auto key, at.view.master_key(wanted.name));
    proto::Command next;
    if (!key) {
        TRY(at.node->rules->check_master_key_name(wanted.name));
        proto::PutMasterKey& put = *next.mutable_put_master_key();
        put.set_name(wanted.name);
        put.set_number(1);
        // These placeholders only let the simulated apply accept the command. The real key is
        // created from the name alone.
        put.set_outside("rehearsal");
        put.set_sealed("rehearsal");
    } else if (wanted.disabled && *wanted.disabled != key->disabled()) {
        next.mutable_disable_master_key()->set_name(wanted.name);
        next.mutable_disable_master_key()->set_disabled(*wanted.disabled);
    }
    return next;
}

Next next_command(PlanContext& at, const DeclaredWebhook& wanted) {
    std::set<std::string> with_declared_rules;
    for (const DeclaredBucket& bucket : at.declaration->buckets) {
        if (bucket.settings.contains(proto::BucketSetting::kNotifications)) {
            with_declared_rules.insert(bucket.name);
        }
    }
    if (const auto own = at.node->rules->check_inherits_no_rules(at, wanted, with_declared_rules);
        !own) {
        if (own.error().code != Code::kConflict) {
            TRY(own);
        }
        // object() raises an objection, which is an error or a warning.
        TRY(at.object(own.error().context, PlanContext::WarnOnly::kAtStartOrForced));
    }
    return at.node->rules->plan_webhook(at, wanted);
}

Next next_command(PlanContext& at, const DeclaredRemote& wanted) {
    return at.node->rules->plan_remote(at, wanted);
}

Next next_command(PlanContext& at, const DeclaredAlert& wanted) {
    return at.node->rules->plan_alert(at, wanted);
}

}  // namespace hamster::declaration
