#include "admin/alerts/channels.h"

#include <gtest/gtest.h>

namespace hamster::admin::alert_channels_test {
namespace {

using namespace std::chrono_literals;
using Scope = AlarmObservation::Scope;

feed::StoredAlert stored(const std::string& name, std::uint64_t created_ms) {
    feed::StoredAlert one{.opened = feed::parse_alert_url(name, "https://a.example/x", false)};
    one.row.set_name(name);
    one.row.set_created_ms(created_ms);
    return one;
}

TEST(AlertChannels, ANewNameForAUrlDoesNotReplaceItsSettings) {
    AlertChannels channels({});
    channels.set_stored({stored("added", 2), stored("ops", 1)}, {});
    ASSERT_EQ(channels.all().size(), 1U);
    EXPECT_EQ(channels.all().begin()->second->destination().name, "ops");
}

class AlertHeartbeat : public ::testing::Test {
  protected:
    // Observes every 5 s, and returns whether a heartbeat was ever due.
    bool beats(const AlarmObservation& seen, std::chrono::seconds time) {
        bool was_due = false;
        for (; time > 0s; time -= 5s) {
            now_.steady = now_.steady + 5s;
            channel_.observe(seen, now_);
            was_due = was_due || channel_.is_due(now_);
        }
        return was_due;
    }

  private:
    AlertChannel channel_{feed::parse_node_alert("https://a.example/x", true).value()};
    AlertTime now_{.steady = {}, .date_ms = 1'800'000'000'000};
};

TEST_F(AlertHeartbeat, WaitsUntilANodeHasFoundItsAlarms) {
    EXPECT_FALSE(beats({.scope = Scope::kUncertain, .has_cluster_view = true}, 30s));
    EXPECT_TRUE(beats({.scope = Scope::kComplete, .has_cluster_view = true}, 5s));
}

TEST_F(AlertHeartbeat, StaysAwayWhileAnAlarmCannotBeChecked) {
    AlarmObservation seen{.scope = Scope::kComplete, .has_cluster_view = true};
    seen.alarms.push_back({.name = "objects_unreadable", .severity = std::string(kCritical)});
    EXPECT_FALSE(beats(seen, 1min));
    seen.alarms.clear();
    seen.unknown_names.insert("objects_unreadable");
    EXPECT_FALSE(beats(seen, 1h));
    seen.unknown_names.clear();
    EXPECT_TRUE(beats(seen, 20s));
}

}  // namespace
}  // namespace hamster::admin::alert_channels_test
