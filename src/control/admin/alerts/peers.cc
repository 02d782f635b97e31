#include "admin/alerts/peers.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "admin/alerts/ledger.h"

namespace hamster::admin {

namespace {

// Longer than one attempt to deliver, so a sender that was cut off has finished its last one.
constexpr std::chrono::seconds kAlertTakeoverAfter{15};

bool is_better_alert_sender(const proto::AlertState& one, const proto::AlertState& other,
                            std::uint64_t destination) {
    if (!std::ranges::contains(one.destinations(), destination)) return false;
    if (one.has_cluster_view() != other.has_cluster_view()) return one.has_cluster_view();
    return one.node_id() < other.node_id();
}

}  // namespace

void AlertPeers::set_members(const std::vector<base::NodeId>& others) {
    std::map<base::NodeId, Peer> kept;
    for (const base::NodeId& node : others) kept[node] = std::move(peers_[node]);
    peers_ = std::move(kept);
}

void AlertPeers::record_state(base::NodeId node, proto::AlertState state) {
    std::vector<std::uint64_t> retrying;
    for (const proto::AlertLedger& ledger : state.ledgers()) {
        if (is_marked_as_retrying(ledger)) retrying.push_back(ledger.destination());
    }
    state.clear_ledgers();
    state.set_node_id(std::string(node.view()));
    peers_[node] = {std::move(state), std::nullopt, std::move(retrying)};
}

void AlertPeers::record_silence(base::NodeId node, runtime::Time now) {
    Peer& peer = peers_[node];
    if (!peer.silent_since) peer.silent_since = now;
}

std::optional<base::NodeId> AlertPeers::better_sender(const proto::AlertState& own,
                                                      std::uint64_t destination) const {
    std::optional<base::NodeId> sender;
    const proto::AlertState* best = &own;
    for (const auto& [node, peer] : peers_) {
        if (!peer.state || peer.silent_since) continue;
        if (!is_better_alert_sender(*peer.state, *best, destination)) continue;
        best = &*peer.state;
        sender = node;
    }
    return sender;
}

bool AlertPeers::may_send(const proto::AlertState& own, std::uint64_t destination,
                          runtime::Time now) const {
    return std::ranges::all_of(peers_, [&](const auto& one) {
        const Peer& peer = one.second;
        if (peer.silent_since && now - *peer.silent_since >= kAlertTakeoverAfter) return true;
        return peer.state && !is_better_alert_sender(*peer.state, own, destination);
    });
}

bool AlertPeers::is_any_retrying(std::uint64_t destination) const {
    return std::ranges::any_of(peers_, [destination](const auto& one) {
        return !one.second.silent_since && std::ranges::contains(one.second.retrying, destination);
    });
}

std::map<base::NodeId, proto::Health> AlertPeers::health_reports() const {
    std::map<base::NodeId, proto::Health> reports;
    for (const auto& [node, peer] : peers_) {
        if (peer.state && !peer.silent_since && peer.state->has_health())
            reports[node] = peer.state->health();
    }
    return reports;
}

}  // namespace hamster::admin
