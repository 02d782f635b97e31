#include "admin/ops/members.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

#include "admin/declare.h"
#include "admin/dispatch.h"
#include "admin/ops/disks/disk_status.h"
#include "base/encoding.h"
#include "cluster/cluster.h"
#include "cluster/membership/level_policy.h"
#include "iam/privilege_escalation.h"

namespace hamster::admin {

using runtime::Task;

namespace {

// It reads the roster, this node's list of the members, which may lack a member that has just
// joined.
Result<base::NodeId> member_named(const cluster::Cluster& cluster, const std::string& name) {
    if (const proto::Node* node = cluster.roster().find_by_name(name)) {
        return *base::NodeId::from_bytes(node->node_id());
    }
    const auto id = base::NodeId::from_hex(name);
    if (id && cluster.roster().find(*id) != nullptr) return *id;
    if (id && cluster.roster().is_removed(*id)) {
        return fail(Code::kNotFound, "node " + name + " was removed before");
    }
    std::string names;
    for (const auto& [known, node] : cluster.roster().nodes()) names += " " + node.name();
    return fail(Code::kNotFound, fmt::format("no member is called {}; there are:{}", name, names));
}

// A share that a remaining node uses as a disk may be served by the machine that stops.
void add_unchecked_disks(const cluster::Roster& roster, StopVerdict* answer) {
    std::set<std::string> disks;
    for (const auto& [id, member] : roster.nodes()) {
        if (std::ranges::contains(answer->nodes, member.name())) continue;
        for (std::string& disk : unchecked_disks(disks_in_row(member)))
            disks.insert(std::move(disk));
    }
    if (disks.empty()) return;
    answer->not_checked +=
        fmt::format("{}whether the unknown devices of {} depend on what stops",
                    answer->not_checked.empty() ? "" : "; ", fmt::join(disks, ", "));
}

}  // namespace

Task<Result<base::NodeId>> find_member(ClusterCall* node, std::string name) {
    CO_TRY(co_await node->metadata->view());
    co_return member_named(*node->cluster, name);
}

Releases releases_in(const cluster::Cluster& cluster, const proto::ClusterStatus& status) {
    Releases out{.level = cluster.level()};
    cluster::NextLevel next = cluster::next_level(out.level, status);
    if (next.level > out.level) out.next_level = NextLevel{next.level, std::move(next.waits_for)};
    std::map<std::string, std::set<std::string>> sorted;
    for (const proto::ClusterStatus::Member& member : status.members()) {
        sorted[member.node().version()].insert(member.node().name());
    }
    for (const auto& [release, names] : sorted) {
        out.releases[release].assign(names.begin(), names.end());
    }
    return out;
}

Task<Result<JoinToken>> create_join_token(ClusterCall* node, TokenRequest request) {
    // A token gives access to everything, so a key with a restricting policy or an expiry may not
    // make one.
    const auto allowed =
        iam::check_has_no_limits(node->metadata->local_view(), node->request_endpoint->caller());
    if (!allowed) co_return std::unexpected(allowed.error().as_error());
    cluster::Cluster& cluster = *node->cluster;
    CO_TRY_ASSIGN(auto minted, co_await cluster.join_server().mint(
                                   request.ttl_ms, cluster.address(), node->changes()));
    co_return JoinToken{.token = minted.text,
                        .expires = base::iso8601(
                            node->metadata->local_view().display_date_of_stamp(minted.expires_ms))};
}

Task<Result<StopVerdict>> can_stop_node(ClusterCall* node, StopRequest request) {
    proto::CanStopRequest asked;
    asked.set_host(request.host.value_or(""));
    asked.set_zone(request.zone.value_or(""));
    asked.set_is_dry_run(request.dry_run);
    const std::array named{request.node.has_value(), !asked.host().empty(), !asked.zone().empty()};
    if (std::ranges::count(named, true) != 1) {
        co_return fail(Code::kInvalid,
                       R"(send a JSON object with one of "node", "host" and "zone")");
    }
    if (request.node) {
        // A member that this node already knows is resolved without a quorum.
        auto found = member_named(*node->cluster, *request.node);
        if (!found) found = co_await find_member(node, *request.node);
        CO_TRY_ASSIGN(const base::NodeId id, found);
        asked.set_node_id(std::string(id.view()));
    }
    CO_TRY_ASSIGN(auto judged, co_await node->cluster->controller().can_stop(std::move(asked)));
    StopVerdict answer{.can_stop = judged.yes(), .reason = judged.reason()};
    answer.not_checked = judged.not_checked();
    answer.turn_ms = judged.turn_ms();
    answer.nodes.assign(judged.nodes().begin(), judged.nodes().end());
    std::ranges::sort(answer.nodes);
    const auto status = co_await node->cluster->controller().status();
    if (status) answer.upgrade = releases_in(*node->cluster, *status);
    if (answer.can_stop) add_unchecked_disks(node->cluster->roster(), &answer);
    co_return answer;
}

Task<Result<NewLeader>> transfer_leadership(ClusterCall* node, NodeRequest request) {
    base::NodeId id;
    if (!request.node.empty()) {
        CO_TRY_ASSIGN(id, co_await find_member(node, request.node));
    }
    CO_TRY_ASSIGN(auto moved, co_await node->cluster->controller().transfer(id));
    co_return NewLeader{node->cluster->roster().name_of(moved)};
}

Task<Result<Removal>> remove_node(ClusterCall* node, RemoveRequest request) {
    CO_TRY_ASSIGN(const base::NodeId id, co_await find_member(node, request.node));
    const std::string name = node->cluster->roster().name_of(id);
    if (!request.lost) {
        CO_TRY(co_await node->cluster->controller().remove(id, node->changes()));
        co_return Removal{.empty = EmptyNodeRemoval{.removed = name, .node_id = id.hex()}};
    }
    CO_TRY_ASSIGN(const cluster::NodeLoss loss, co_await node->cluster->controller().remove_lost(
                                                    id, request.agreed, node->changes()));
    LostNodeRemoval lost{.node = name, .node_id = id.hex()};
    if (loss.is_removed) {
        lost.removed = name;
    } else {
        node->waive_record();
        lost.question = LossQuestion{.slots = loss.slots, .blobs = loss.blobs};
        if (!loss.needed.empty()) lost.question->needed = loss.needed;
    }
    co_return Removal{.lost = std::move(lost)};
}

std::vector<Operation> members_operations() {
    return {
        declare_operation("CreateJoinToken", "POST /v1/cluster/token", kAuditedChange,
                          create_join_token, "Make a token with which one new node can join")
            .with_audit_text("made a token with which a node can join"),
        declare_operation("CanStopNode", "POST /v1/cluster/can-stop", kReads, can_stop_node,
                          "Say whether a node, a host or a zone can be stopped safely"),
        declare_operation("TransferLeadership", "POST /v1/cluster/transfer", kAuditedChange,
                          transfer_leadership,
                          "Make another voter the leader; with an empty name, the leader chooses")
            .with_audit_text("handed the leadership over", "node", " to {}"),
        declare_operation("RemoveNode", "POST /v1/cluster/remove",
                          kAuditedChange | kServedBelowMinimumLevel, remove_node,
                          "Take a drained node out of the cluster for good")
            .with_audit_text("removed the node {}"),
    };
}

}  // namespace hamster::admin
