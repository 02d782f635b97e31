#include "admin/alerts/peers.h"

#include <gtest/gtest.h>

#include "admin/alerts/ledger.h"

namespace hamster::admin::alert_peers_test {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t kDestination = 7;
constexpr runtime::Time kStart{};

base::NodeId node(std::uint8_t number) {
    base::NodeId id;
    id.raw.fill(std::byte{number});
    return id;
}

proto::AlertState state_of(std::uint8_t number, bool has_view,
                           std::uint64_t destination = kDestination) {
    proto::AlertState state;
    state.set_node_id(std::string(node(number).view()));
    state.set_has_cluster_view(has_view);
    state.add_destinations(destination);
    return state;
}

TEST(AlertSender, AViewComesFirstAndThenTheLowestId) {
    AlertPeers peers;
    peers.record_state(node(1), state_of(1, false));
    peers.record_state(node(2), state_of(2, true, kDestination + 1));
    peers.record_state(node(200), state_of(200, true));
    EXPECT_TRUE(peers.may_send(state_of(3, true), kDestination, kStart));
    EXPECT_FALSE(peers.may_send(state_of(3, false), kDestination, kStart));
    EXPECT_TRUE(peers.better_sender(state_of(3, false), kDestination) == node(200));
}

TEST(AlertSender, ASilentOrUnknownMemberIsAwaitedForSomeTime) {
    const proto::AlertState own = state_of(3, true);
    for (const bool is_known : {false, true}) {
        AlertPeers peers;
        peers.set_members({node(1)});
        if (is_known) peers.record_state(node(1), state_of(1, true));
        peers.record_silence(node(1), kStart);
        peers.record_silence(node(1), kStart + 10s);
        EXPECT_FALSE(peers.better_sender(own, kDestination));
        EXPECT_FALSE(peers.may_send(own, kDestination, kStart + 14s));
        EXPECT_TRUE(peers.may_send(own, kDestination, kStart + 15s));
        peers.record_state(node(1), state_of(1, true));
        EXPECT_FALSE(peers.may_send(own, kDestination, kStart + 1h));
        peers.set_members({});
        EXPECT_TRUE(peers.may_send(own, kDestination, kStart + 1h));
    }
}

TEST(AlertSender, ARetryIsAwaitedUntilItEndsOrItsMemberIsSilent) {
    proto::AlertState idle = state_of(200, true);
    proto::AlertLedger* const failed = idle.add_ledgers();
    failed->set_destination(kDestination);
    failed->set_tried_ms(1);
    failed->set_sender("n200");
    proto::AlertState busy = idle;
    mark_as_retrying("n200", busy.mutable_ledgers(0));

    AlertPeers peers;
    peers.record_state(node(200), busy);
    EXPECT_TRUE(peers.is_any_retrying(kDestination));
    EXPECT_FALSE(peers.is_any_retrying(kDestination + 1));
    peers.record_silence(node(200), kStart);
    EXPECT_FALSE(peers.is_any_retrying(kDestination));
    peers.record_state(node(200), idle);
    EXPECT_FALSE(peers.is_any_retrying(kDestination));

    proto::AlertLedger merged;
    merge_ledger(busy.ledgers(0), 1, &merged);
    EXPECT_FALSE(is_marked_as_retrying(merged));
}

}  // namespace
}  // namespace hamster::admin::alert_peers_test
