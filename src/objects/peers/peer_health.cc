#include "objects/peers/peer_health.h"

#include <utility>

#include "objects/placing.h"

namespace hamster::objects {

using runtime::Task;

bool PeerHealth::takes_shards(const base::NodeId& node) const {
    if (node_->is_self(node))
        return !node_->shards->is_full() && !node_->shards->hangs() &&
               !avoided_.has(node_->options.self, node_->now());
    return node_->is_up(node) && !avoided_.has(node, node_->now());
}

Error PeerHealth::why_left_out(const base::NodeId& node) const {
    if (!has_space(node)) return {Code::kNoSpace, "the disk is full"};
    return {Code::kUnavailable, "the node is down or stuck, or its disk fails"};
}

bool PeerHealth::has_space(const base::NodeId& node) const {
    if (node_->is_self(node))
        return !node_->shards->is_full() && !avoided_.is_full(node_->options.self, node_->now());
    return !avoided_.is_full(node, node_->now());
}

bool PeerHealth::has_good_disk(const base::NodeId& node) const {
    return has_space(node) && !is_degraded(node) &&
           !avoided_.is_failing(node_->is_self(node) ? node_->options.self : node, node_->now());
}

bool PeerHealth::hangs(const base::NodeId& node) const {
    return node_->is_self(node) ? node_->shards->hangs() : avoided_.hangs(node);
}

bool PeerHealth::is_degraded(const base::NodeId& node) const {
    return has_degraded() &&
           disks_.of(node_->is_self(node) ? node_->options.self : node).is_degraded;
}

ReadRank PeerHealth::read_rank(const base::NodeId& node) const {
    if (!node_->is_up(node)) return ReadRank::kDown;
    if (is_degraded(node)) return ReadRank::kDegraded;
    return node_->is_self(node) ? ReadRank::kHere : ReadRank::kUp;
}

std::vector<disks::Vitals> PeerHealth::other_disks() const {
    return disks_.fresh_but(node_->options.self, node_->now());
}

void PeerHealth::note_own_disk(const disks::Vitals& vitals) {
    disks_.hear(node_->options.self, vitals, node_->now());
}

bool PeerHealth::has_good_place() const {
    const auto table = layout_->cached();
    return table != nullptr && table->version() > 0 &&
           has_place(*table, [this](const base::NodeId& node) { return takes_shards(node); });
}

// Nodes that are down count as up: when they are back there may be a place.
bool PeerHealth::lacks_space(const LayoutTable& table) const {
    if (table.version() == 0 && node_->is_shared()) return false;  // there will be a layout soon
    return !has_place(table, [this](const base::NodeId& node) { return has_space(node); });
}

// What a node that is not full does not know yet, TargetChooser finds out before a body is read.
bool PeerHealth::refuses_bodies() const {
    if (!node_->shards->is_full()) return false;
    const auto table = layout_->cached();
    return table == nullptr ? !node_->is_shared() : lacks_space(*table);
}

Intake PeerHealth::intake() const {
    return {node_->shards->is_full(), avoided_.is_failing(node_->options.self, node_->now()),
            node_->shards->hangs(), disks_.of(node_->options.self), is_stopping_.load()};
}

// A disk that is nearly full takes something now and then: people hear a little longer that it is.
std::string PeerHealth::refusal() const {
    if (node_->shards->hangs()) return "its disk hangs";
    if (!node_->shards->is_full() && avoided_.is_failing(node_->options.self, node_->now()))
        return "its disk fails";
    return node_->shards->is_full() || avoided_.has(node_->options.self, node_->now())
               ? "its disk is full"
               : "";
}

void PeerHealth::note_failure(const base::NodeId& node, Code code) {
    const base::NodeId& whom = node_->is_self(node) ? node_->options.self : node;
    if (code == Code::kNoSpace) avoided_.add_full(whom, node_->now());
    if (code == Code::kIo) avoided_.add_failing(whom, node_->now());
    if (node_->is_self(node)) return;
    if (code == Code::kTimeout) avoided_.add_stuck(node, node_->now());
    if (code == Code::kUnavailable) avoided_.add_gone(node, node_->now());
}

// What is heard of a node is remembered by whoever carries the request: Remote::is_up(). One that
// does not answer is not waited for.
Task<bool> PeerHealth::probe_all() {
    if (!node_->is_shared()) co_return false;
    auto read = co_await layout_->current();
    const auto table = read ? *read : layout_->cached();
    // Before there is a layout nobody chooses nodes; a probe that failed would only put off the
    // next dial, which a read may need.
    if (!table || table->version() == 0) co_return false;
    const std::vector<base::NodeId> others = node_->options.remote->others();
    disks_.keep_only(node_->options.self, others);
    for (const base::NodeId& node : others) {
        if (!node_->background().is_open() || !probed_.insert(node).second) continue;
        runtime::spawn(node_->control->executor, node_->background(), "probe", probe(node));
    }
    co_return true;
}

Task<void> PeerHealth::probe(base::NodeId node) {
    std::string request = is_stopping_ ? encode_stopping() : encode_keep({});
    auto answer =
        co_await node_->options.remote->call(node, RemoteMethod::kKeep, std::move(request));
    const Result<Intake> intake =
        answer ? decode_intake(*answer) : std::unexpected(std::move(answer).error());
    if (intake && intake->is_full) avoided_.add_full(node, node_->now());
    if (intake && intake->is_failing) avoided_.add_failing(node, node_->now());
    if (intake) avoided_.set_hangs(node, intake->hangs);
    if (intake) disks_.hear(node, intake->disk, node_->now());
    probed_.erase(node);
}

}  // namespace hamster::objects
