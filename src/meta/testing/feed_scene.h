// A replica at the level of the feed, with one bucket, and builders of the feed's commands.
#pragma once

#include "meta/schema/feed.h"
#include "meta/testing/scene.h"
#include "meta/view/feed_targets.h"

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

class FeedScene : public ::testing::Test {
  public:
    FeedScene() {
        ok(raise_level(kHasFeedFrom));
        ok(create_bucket("photos", kBucket));
    }
    Answer ok(const Command& command) {
        Answer answer = replica.apply(command);
        EXPECT_EQ(answer.status(), Answer::OK) << answer.detail();
        return answer;
    }
    // An empty object.
    Answer put(const std::string& key) { return ok(put_object(kBucket, key, "", 0)); }
    proto::FeedHead head() { return feed_head(replica.view()).value().value_or(proto::FeedHead()); }
    std::vector<FeedEntry> entries(std::uint64_t from = 0) {
        const View view = replica.view();
        FeedWalk walk(view, from);
        std::vector<FeedEntry> out;
        while (auto entry = walk.next().value()) out.push_back(std::move(*entry));
        return out;
    }
    proto::FeedRecord last() { return entries().back().record; }
    proto::FeedCursor cursor(std::string_view name) {
        return feed_cursor(replica.view(), name).value().value_or(proto::FeedCursor());
    }
    FeedBacklog backlog(std::string_view name) {
        const auto target = feed_target(replica.view(), name).value().value_or(proto::FeedTarget());
        return feed_backlog(replica.view(), target, cursor(name)).value();
    }
    Command move_cursor(std::string_view name, std::uint64_t to, const std::string& error = "") {
        Command command;
        command.mutable_move_cursor()->set_name(std::string(name));
        command.mutable_move_cursor()->set_done_to(to);
        command.mutable_move_cursor()->set_error(error);
        command.mutable_move_cursor()->set_begun(cursor(name).begun());
        return command;
    }
    void trim() {
        Command command;
        command.mutable_trim_feed();
        ok(command);
    }

    BareReplica replica;
};

}  // namespace hamster::meta::testing
