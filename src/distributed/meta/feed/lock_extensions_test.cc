// What changes of a retention cost in the feed, and how a lock that is past its date refuses.
#include "meta/testing/feed_scene.h"

namespace hamster::meta::lock_extensions_test {
namespace {

using namespace testing;

constexpr std::uint64_t kHour = 3'600'000;
constexpr std::uint64_t kDay = 24 * kHour;
constexpr std::uint32_t kLevelBefore = 20;

class LockExtensions : public FeedScene {
  public:
    void begin_at(std::uint32_t level) {
        ok(raise_level(level));
        ok(set_versioning(kBucket));
        ok(set_object_lock(kBucket));
    }
    static Command retain(const std::string& key, std::uint64_t until_ms, bool bypasses = false) {
        return put_retention(kBucket, key, retention(until_ms, proto::RETENTION_GOVERNANCE),
                             bypasses);
    }
    bool counts(const Command& command) {
        const proto::FeedHead before = head();
        ok(command);
        EXPECT_EQ(head().next(), before.next() + 1);
        return head().bytes_so_far() > before.bytes_so_far();
    }
    // Applies it while the lock clock still shows the time of the start.
    std::string why_locked(Command command) {
        command.set_steady_ms(kStart);
        const Answer answer = replica.apply(std::move(command));
        EXPECT_EQ(answer.status(), Answer::OBJECT_LOCKED);
        return answer.detail();
    }
    Command removal_of_locked_version() {
        Command removal = delete_object(kBucket, "a");
        removal.mutable_delete_object()->set_version_id(put("a").version_id());
        Command lock = retain("a", kStart + kHour);
        lock.set_steady_ms(kStart);
        ok(lock);
        return removal;
    }
};

TEST_F(LockExtensions, ManyOfThemKeepTheirRecordsAndPushOutNoOther) {
    constexpr int kVersions = 200;
    begin_at(kLevel);
    for (int i = 0; i < kVersions; ++i) put(std::to_string(i));
    ok(limit_feed(kLeastFeedBytes, 0));
    const std::uint64_t first = head().first();
    const std::size_t before = entries().size();
    for (std::uint64_t day = 1; day <= 3; ++day) {
        replica.now += kDay;
        for (int i = 0; i < kVersions; ++i) {
            ok(by("veeam", retain(std::to_string(i), kStart + (day + 10) * kDay)));
        }
    }
    EXPECT_EQ(head().first(), first);
    EXPECT_EQ(entries().size(), before + 3UZ * kVersions);
    EXPECT_EQ(last().user(), "veeam");
    EXPECT_EQ(last().retain_until_ms(), kStart + 13 * kDay);

    // They go with the records around them.
    for (int i = 0; i < kVersions; ++i) put("later");
    EXPECT_LT(entries().size(), std::size_t{kVersions});
}

TEST_F(LockExtensions, EveryOtherChangeCounts) {
    begin_at(kLevel);
    put("a");
    EXPECT_FALSE(counts(retain("a", kStart + 30 * kDay)));
    replica.now += 19 * kHour;
    EXPECT_TRUE(counts(retain("a", kStart + 31 * kDay))) << "too soon";
    replica.now += 20 * kHour;
    EXPECT_FALSE(counts(retain("a", kStart + 32 * kDay)));
    replica.now += kDay;
    EXPECT_TRUE(counts(retain("a", kStart + 32 * kDay))) << "the same date";
    replica.now += kDay;
    EXPECT_TRUE(counts(retain("a", kStart + 20 * kDay, true))) << "shorter";
    replica.now += kDay;
    Command when_full = retain("a", kStart + 40 * kDay);
    when_full.set_room(proto::ROOM_FULL);
    // The state may not grow then, and a date of the same length does not make it.
    EXPECT_TRUE(counts(when_full));
}

TEST_F(LockExtensions, ALockPastItsDateNamesTheLockClock) {
    begin_at(kLevel);
    const Command removal = removal_of_locked_version();
    replica.now += kHour - 1;
    EXPECT_EQ(why_locked(removal), "");
    replica.now += kHour + 1;
    EXPECT_TRUE(why_locked(removal).contains("is 7200 s behind")) << why_locked(removal);
    EXPECT_EQ(why_locked(put_retention(kBucket, "a", std::nullopt)), why_locked(removal));

    Command hold;
    hold.set_steady_ms(kStart);
    hold.mutable_put_legal_hold()->set_bucket_id(kBucket);
    hold.mutable_put_legal_hold()->set_key("a");
    hold.mutable_put_legal_hold()->set_is_on(true);
    ok(hold);
    EXPECT_EQ(why_locked(removal), "") << "no time ends a legal hold";
}

// Replicas of the release before apply the same entries, and store the same rows.
TEST_F(LockExtensions, TheLevelBeforeHasNeitherRule) {
    begin_at(kLevelBefore);
    const Command removal = removal_of_locked_version();
    replica.now += kDay;
    EXPECT_EQ(why_locked(removal), "");
    EXPECT_TRUE(counts(retain("a", kStart + 30 * kDay)));
}

}  // namespace
}  // namespace hamster::meta::lock_extensions_test
