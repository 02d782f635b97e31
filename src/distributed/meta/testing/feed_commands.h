// One-line builders of the feed's commands, for tests.
#pragma once

#include "meta/schema/feed.h"
#include "meta/testing/scene.h"

namespace hamster::meta::testing {

inline Command by(const std::string& user, Command command) {
    command.mutable_caller()->set_cause(proto::CAUSE_REQUEST);
    command.mutable_caller()->set_user(user);
    return command;
}
inline Command limit_feed(std::uint64_t bytes, std::uint64_t age_ms) {
    Command command;
    command.mutable_set_cluster_settings()->mutable_settings()->set_feed_bytes(bytes);
    command.mutable_set_cluster_settings()->mutable_settings()->set_feed_age_ms(age_ms);
    return command;
}
// A webhook, or the export.
inline Command put_target(std::string_view name) {
    Command command;
    proto::FeedTarget& target = *command.mutable_put_target()->mutable_target();
    target.set_name(std::string(name));
    target.set_sealed_secrets("sealed");
    if (name == kAuditExport) {
        target.mutable_audit_export();
    } else {
        target.mutable_webhook();
    }
    return command;
}
// One rule for all that is made below the prefix.
inline Command notify(const std::string& bucket, const std::string& webhook,
                      const std::string& prefix = "") {
    Command command;
    auto& body = *command.mutable_put_bucket_setting();
    body.set_bucket_id(bucket);
    body.set_kind(proto::BucketSetting::kNotifications);
    auto& rule = *body.mutable_setting()->mutable_notifications()->add_rules();
    rule.set_id("rule");
    rule.set_webhook(webhook);
    rule.set_prefix(prefix);
    rule.set_types(bit_of(proto::EVENT_CREATED_PUT));
    return command;
}

inline Command put_alert(const std::string& name, const std::string& sealed,
                         const std::string& instead_of = "", std::uint32_t secret = 0) {
    Command command;
    command.mutable_put_alert()->set_instead_of(instead_of);
    proto::AlertDestination& destination = *command.mutable_put_alert()->mutable_destination();
    destination.set_name(name);
    destination.set_url("https://alerts.example/...");
    destination.set_sealed_secrets(sealed);
    destination.set_secret(secret);
    return command;
}

inline Command delete_alert(const std::string& name, const std::string& instead_of) {
    Command command;
    command.mutable_delete_alert()->set_name(name);
    command.mutable_delete_alert()->set_instead_of(instead_of);
    return command;
}

}  // namespace hamster::meta::testing
