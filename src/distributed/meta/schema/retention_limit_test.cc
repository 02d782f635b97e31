#include "meta/schema/retention_limit.h"

#include <gtest/gtest.h>

#include <string>

#include "meta/schema/level.h"
#include "meta/testing/row_rules.h"
#include "meta/testing/scene.h"

namespace hamster::meta::retention_limit_test {
namespace {

using namespace testing;

constexpr std::uint64_t kDay = 86'400'000;
constexpr std::uint64_t kFar = kStart + 1000 * kDay;
constexpr auto kGoverned = proto::RETENTION_GOVERNANCE;
constexpr auto kRefused = Answer::INVALID_REQUEST;

Command limit_to(std::uint32_t days, std::uint32_t years = 0) {
    Command command;
    auto& settings = *command.mutable_set_cluster_settings()->mutable_settings();
    settings.mutable_max_retention()->set_days(days);
    settings.mutable_max_retention()->set_years(years);
    return command;
}

class RetentionLimit : public ::testing::Test {
  protected:
    RetentionLimit() {
        Command command = create_bucket("records", kBucket);
        command.mutable_create_bucket()->set_object_lock(true);
        EXPECT_EQ(replica_.status(command), Answer::OK);
    }
    void TearDown() override { EXPECT_EQ(flaw_of_rows(replica_.store()), ""); }

    void limit(std::uint32_t days) { EXPECT_EQ(replica_.status(limit_to(days)), Answer::OK); }
    Answer put(const std::optional<proto::Retention>& wanted = std::nullopt) {
        Command command = put_object(kBucket, "k", id16('x', ++blobs_), 5, replica_.now);
        if (wanted) *command.mutable_put_object()->mutable_version()->mutable_retention() = *wanted;
        return replica_.apply(command);
    }
    Answer::Status retain(const proto::Retention& wanted, bool bypasses = false) {
        return replica_.status(put_retention(kBucket, "k", wanted, bypasses));
    }
    Answer::Status begin_upload(const std::string& id, std::uint64_t until_ms) {
        Command command = create_upload(kBucket, "k", id);
        auto& upload = *command.mutable_create_upload()->mutable_upload();
        if (until_ms != 0) *upload.mutable_retention() = retention(until_ms);
        return replica_.status(command);
    }
    Answer::Status finish_upload(const std::string& id) {
        const std::string blob = id16('x', ++blobs_);
        EXPECT_EQ(replica_.status(put_part(kBucket, "k", id, 1, blob, 5)), Answer::OK);
        return replica_.status(complete_upload(kBucket, "k", id, {{1, blob}}));
    }
    std::uint64_t locked_until() {
        const auto newest = replica_.view().newest(as_id<BucketId>(kBucket), "k");
        return newest.value().value_or(proto::Version()).retention().until_ms();
    }

    BareReplica replica_;
    std::uint64_t blobs_ = 0;
};

TEST_F(RetentionLimit, RefusesALaterDateAndSaysTheLimit) {
    limit(30);
    const std::uint64_t last = kStart + 30 * kDay + kRetentionLeewayMs;
    const Answer refused = put(retention(last + 1, kGoverned));
    EXPECT_EQ(refused.status(), kRefused);
    EXPECT_TRUE(refused.detail().contains("30 days") && refused.detail().contains("2023-12-14T"))
        << refused.detail();
    EXPECT_EQ(put(retention(last)).status(), Answer::OK);
    EXPECT_EQ(locked_until(), last);
    EXPECT_EQ(retain(retention(last + 1)), kRefused);
    replica_.now += kDay;
    EXPECT_EQ(retain(retention(last + kDay)), Answer::OK) << "it counts from now";
}

TEST_F(RetentionLimit, LeavesALockThatExists) {
    EXPECT_EQ(put(retention(kFar)).status(), Answer::OK);
    limit(30);
    EXPECT_EQ(retain(retention(kFar)), Answer::OK);
    EXPECT_EQ(retain(retention(kFar + 1)), kRefused);
    EXPECT_EQ(retain(retention(kStart + kDay), true), Answer::OBJECT_LOCKED);
    EXPECT_EQ(locked_until(), kFar);
}

TEST_F(RetentionLimit, ALongLockCanBecomeShorterButNotHarder) {
    EXPECT_EQ(put(retention(kFar, kGoverned)).status(), Answer::OK);
    limit(30);
    EXPECT_EQ(retain(retention(kFar), true), kRefused);
    EXPECT_EQ(retain(retention(kFar, kGoverned)), Answer::OK);
    EXPECT_EQ(retain(retention(kFar - kDay, kGoverned), true), Answer::OK);
    EXPECT_EQ(retain(retention(kStart + kDay), true), Answer::OK);
}

TEST_F(RetentionLimit, JudgesAnUploadAtItsStartAndAtItsEnd) {
    EXPECT_EQ(begin_upload(kUpload, kFar), Answer::OK);
    limit(30);
    EXPECT_EQ(begin_upload(id16('u', 2), kFar), kRefused);
    EXPECT_EQ(finish_upload(kUpload), kRefused);
    limit(1000);
    EXPECT_EQ(finish_upload(kUpload), Answer::OK);
    EXPECT_EQ(locked_until(), kFar);
}

TEST_F(RetentionLimit, RefusesALongerDefaultAndCutsAnOlderOne) {
    EXPECT_EQ(replica_.status(set_object_lock(kBucket, 1000)), Answer::OK);
    limit(30);
    EXPECT_EQ(replica_.status(set_object_lock(kBucket, 31)), kRefused);
    EXPECT_EQ(replica_.status(set_object_lock(kBucket, 1000)), Answer::OK) << "it is no change";
    EXPECT_EQ(put().status(), Answer::OK);
    EXPECT_EQ(locked_until(), kStart + 30 * kDay);
    limit(20);
    EXPECT_EQ(begin_upload(kUpload, 0), Answer::OK);
    EXPECT_EQ(finish_upload(kUpload), Answer::OK);
    EXPECT_EQ(locked_until(), kStart + 20 * kDay);
    limit(2000);
    EXPECT_EQ(put().status(), Answer::OK);
    EXPECT_EQ(locked_until(), kFar);
    EXPECT_EQ(replica_.status(set_object_lock(kBucket, 2000)), Answer::OK);
}

TEST_F(RetentionLimit, IsDaysOrYearsAndNeedsLevel8) {
    EXPECT_EQ(level_needed_by(limit_to(1)), 8U);
    for (const Command& wrong : {limit_to(0), limit_to(1, 1), limit_to(36'501), limit_to(0, 101)}) {
        EXPECT_EQ(replica_.status(wrong), kRefused);
    }
    for (const char* text : {"1d", "36500d", "100y"}) {
        EXPECT_EQ(text_of(parse_retention_limit(text).value_or(proto::RetentionLimit())), text);
    }
    for (const char* text : {"", "d", "30", "0d", "-1d", "1.5y", "101y", "4294967297d", "3w"}) {
        EXPECT_FALSE(parse_retention_limit(text)) << text;
    }
}

}  // namespace
}  // namespace hamster::meta::retention_limit_test
