#include "cluster/transport/link_watch.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <set>
#include <string_view>

namespace hamster::cluster {

namespace {

// Connections outlive a new rule of a firewall; only a new one shows it.
constexpr runtime::Micros kTryOpenPortEvery = std::chrono::seconds(30);
constexpr runtime::Micros kTryClosedPortEvery = std::chrono::seconds(1);

void dial_lanes(rpc::Peers* peers, NodeId node) {
    for (const rpc::Lane lane : {rpc::Lane::kControl, rpc::Lane::kBulk}) {
        if (!peers->is_connected(node, lane)) (void)peers->post(node, lane, kKnock, {});
    }
}

// Whoever has dialled them. The context of the error is empty while no dial has failed.
Result<void> lanes_stand(const rpc::Peers& peers, NodeId node) {
    for (const rpc::Lane lane : {rpc::Lane::kControl, rpc::Lane::kBulk}) {
        if (peers.is_connected(node, lane)) continue;
        return std::unexpected(peers.trouble(node, lane).value_or(Error{Code::kUnavailable, ""}));
    }
    return {};
}

}  // namespace

std::vector<proto::MissingLink> missing_links(const LinkReports& reports) {
    std::set<std::string_view> running;
    for (const auto& [node, report] : reports) {
        running.insert(node.view());
        if (report) running.insert(report->reached().begin(), report->reached().end());
    }
    std::vector<proto::MissingLink> all;
    for (const auto& [node, report] : reports) {
        if (!report) continue;
        const std::set<std::string_view> reached(report->reached().begin(),
                                                 report->reached().end());
        for (const std::string_view to : running) {
            if (to == node.view() || reached.contains(to)) continue;
            proto::MissingLink& link = all.emplace_back();
            link.set_from(std::string(node.view()));
            link.set_to(std::string(to));
            for (const proto::MissingLink& told : report->missing()) {
                if (told.to() == to) link.set_error(told.error());
            }
        }
    }
    return all;
}

void LinkWatch::tick() {
    if (!gate_.is_open() || roster_->is_removed(self_)) return;
    std::erase_if(ports_, [this](const auto& one) { return roster_->find(one.first) == nullptr; });
    for (const auto& [id, node] : roster_->nodes()) {
        if (id == self_) continue;
        PortTrial& port = ports_[id];
        if (!lanes_stand(links_->peers(), id)) {
            port.error.reset();
            dial_lanes(&links_->peers(), id);
        } else if (!port.is_under_way && (!port.error || control_->clock.now() >= port.next_at)) {
            port.is_under_way = true;
            runtime::spawn(control_->executor, gate_, "try a port", try_port(id));
        }
    }
}

runtime::Task<void> LinkWatch::try_port(NodeId node) {
    const Result<void> tried = co_await links_->try_port(node);
    ports_[node] = {
        .error = tried ? std::string() : tried.error().context,
        .next_at = control_->clock.now() + (tried ? kTryOpenPortEvery : kTryClosedPortEvery)};
}

proto::LinkReport LinkWatch::report() const {
    proto::LinkReport report;
    for (const auto& [id, port] : ports_) {
        const Result<void> stands = lanes_stand(links_->peers(), id);
        const std::string error = stands ? port.error.value_or("") : stands.error().context;
        if (!error.empty()) {
            proto::MissingLink& link = *report.add_missing();
            link.set_to(std::string(id.view()));
            link.set_error(error);
        } else if (stands && port.error) {
            report.add_reached(std::string(id.view()));
        }
    }
    return report;
}

// An empty report stays, which tells this release from older ones.
void LinkWatch::hear(const NodeId& node, proto::Health* health) {
    if (health == nullptr) {
        heard_.erase(node);
    } else if (health->has_links()) {
        heard_[node] = std::exchange(*health->mutable_links(), {});
    } else {
        heard_[node] = std::nullopt;
    }
}

void LinkWatch::note_missing() {
    std::erase_if(heard_, [this](const auto& one) { return roster_->find(one.first) == nullptr; });
    const auto before = std::exchange(missing_since_, {});
    for (const proto::MissingLink& link : missing()) {
        if (link.error().empty()) continue;
        const std::pair ends(link.from(), link.to());
        const auto known = before.find(ends);
        missing_since_[ends] = known == before.end() ? control_->clock.now() : known->second;
    }
}

// The oldest first.
std::vector<proto::MissingLink> LinkWatch::missing() const {
    LinkReports reports = heard_;
    reports[self_] = report();
    std::vector<proto::MissingLink> all = missing_links(reports);
    const auto is_member = [this](const std::string& id) {
        return roster_->find(NodeId::from_bytes(id).value_or(NodeId{})) != nullptr;
    };
    std::erase_if(all, [&is_member](const proto::MissingLink& link) {
        return !is_member(link.from()) || !is_member(link.to());
    });
    for (proto::MissingLink& link : all) {
        const auto since = missing_since_.find({link.from(), link.to()});
        if (since == missing_since_.end() || link.error().empty()) continue;
        const runtime::Micros lasted = control_->clock.now() - since->second;
        link.set_lasted_ms(static_cast<std::uint64_t>(lasted.count() / 1000));
    }
    std::ranges::stable_sort(all, std::greater{}, &proto::MissingLink::lasted_ms);
    return all;
}

void LinkWatch::forget() {
    heard_.clear();
    missing_since_.clear();
}

}  // namespace hamster::cluster
