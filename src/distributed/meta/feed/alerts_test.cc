// The row of the destinations of alerts: its order, its bounds, and changes that race.
#include "meta/view/alerts.h"

#include "meta/schema/alerts.h"
#include "meta/schema/level.h"
#include "meta/testing/feed_scene.h"

namespace hamster::meta::alerts_test {
namespace {

using namespace testing;

class Alerts : public FeedScene {
  public:
    Alerts() { ok(raise_level(kStoresAlertsFrom)); }
    proto::AlertDestinations stored() { return alert_destinations(replica.view()).value(); }
    std::string names() {
        std::string all;
        const proto::AlertDestinations row = stored();
        for (const auto& one : row.destinations()) all += one.name();
        return all;
    }
};

TEST_F(Alerts, AreKeptInTheOrderOfTheirNames) {
    for (const char* name : {"c", "a", "d", "b"}) ok(put_alert(name, "sealed"));
    EXPECT_EQ(names(), "abcd");
    ok(delete_alert("b", "sealed"));
    EXPECT_EQ(names(), "acd");
    EXPECT_EQ(replica.status(delete_alert("b", "sealed")), Answer::NO_SUCH_TARGET);
}

TEST_F(Alerts, OnlyTheDestinationThatWasToldIsChangedOrRemoved) {
    EXPECT_EQ(replica.status(put_alert("a", "first", "gone")), Answer::SETTING_CHANGED);
    ok(put_alert("a", "first"));
    const std::uint64_t created_ms = stored().destinations(0).created_ms();
    EXPECT_NE(created_ms, 0U);
    EXPECT_EQ(replica.status(put_alert("a", "second")), Answer::SETTING_CHANGED);
    replica.now += 5;
    ok(put_alert("a", "second", "first"));
    EXPECT_EQ(stored().destinations(0).created_ms(), created_ms);
    EXPECT_EQ(replica.status(put_alert("a", "third", "first")), Answer::SETTING_CHANGED);
    EXPECT_EQ(replica.status(delete_alert("a", "first")), Answer::SETTING_CHANGED);
    EXPECT_EQ(stored().destinations(0).sealed_secrets(), "second");
}

TEST_F(Alerts, TheRowIsBounded) {
    EXPECT_EQ(replica.status(put_alert("a b", "sealed")), Answer::INVALID_REQUEST);
    EXPECT_EQ(replica.status(put_alert("a", "")), Answer::INVALID_REQUEST);
    EXPECT_EQ(replica.status(put_alert("a", std::string(kMaxAlertDestinationBytes, 's'))),
              Answer::INVALID_REQUEST);
    for (int i = 0; i < kMaxAlertDestinations; ++i) ok(put_alert(std::to_string(i), "sealed"));
    EXPECT_EQ(replica.status(put_alert("more", "sealed")), Answer::INVALID_REQUEST);
    ok(put_alert("0", "other", "sealed"));
}

TEST_F(Alerts, CanBeAddedWithAnAccessKeyWhileTheDisksAreFull) {
    Command command = put_alert("a", "sealed");
    command.set_room(proto::ROOM_FULL);
    command.mutable_caller()->set_via("admin");
    ok(command);
}

TEST_F(Alerts, AreRecordedWithoutTheirSecrets) {
    ok(put_alert("a", "sealed"));
    EXPECT_EQ(last().subject(), "a");
    EXPECT_EQ(last().value(), "https://alerts.example/...");
    EXPECT_FALSE(last().SerializeAsString().contains("sealed"));
    ok(delete_alert("a", "sealed"));
    EXPECT_TRUE(last().is_removed());
}

}  // namespace
}  // namespace hamster::meta::alerts_test
