#include "admin/ops/disks/disks.h"

#include <fmt/format.h>

#include <algorithm>

#include "admin/alarms/alarm_monitor.h"
#include "admin/backend.h"
#include "admin/declare.h"
#include "admin/disk_control.h"
#include "admin/ops/cluster_status.h"
#include "admin/ops/disks/disk_names.h"
#include "admin/ops/disks/own_disks.h"

namespace hamster::admin {

using runtime::Task;

namespace {

// A member that is in the roster, this node's list of members, is found without a quorum.
Task<Result<base::NodeId>> owner_named(ClusterCall* node, std::string name) {
    if (name.empty()) co_return node->facts.node;
    for (const auto& [id, member] : node->cluster->roster().nodes()) {
        if (member.name() == name) co_return id;
    }
    co_return co_await find_member(node, std::move(name));
}

// A row that lists no disks has no path either, but this node knows its own.
Result<NamedDisk> disk_known_here(const DiskCall& node, base::NodeId owner,
                                  const std::string& typed) {
    MemberRows members = node.cluster->roster().nodes();
    const auto own = members.find(node.facts.node);
    if (own != members.end() && own->second.disks().empty()) {
        for (const proto::DiskHealth& one : node.disks->health())
            *own->second.add_disks() = one.disk();
    }
    return disk_named(members, owner, typed);
}

// It waits for a linearizable view, so it finds every disk that was added before the call.
Task<Result<NamedDisk>> find_named_disk(DiskCall* node, std::string owner, std::string typed) {
    CO_TRY(co_await node->metadata->view());
    CO_TRY_ASSIGN(const base::NodeId id, co_await owner_named(node, owner));
    CO_TRY_ASSIGN(NamedDisk disk, disk_known_here(*node, id, typed));
    if (!owner.empty() && disk.node != id) {
        co_return fail(Code::kInvalid, fmt::format("{} is no disk of {}", disk.name, owner));
    }
    co_return disk;
}

Result<void> check_has_no_replacement(const cluster::Roster& roster, const NamedDisk& disk) {
    const proto::Node* const member = roster.find(disk.node);
    const auto row = member != nullptr ? meta::find_disk(*member, disk.id) : std::nullopt;
    const proto::Disk* const replacement_disk = row ? meta::replacement_of(*member, *row) : nullptr;
    if (replacement_disk == nullptr) return {};
    return fail(Code::kPrecondition,
                fmt::format("{} is replacing {} already: `hamster disk list` shows how far it is",
                            name_of_disk(member->name(), replacement_disk->number()), disk.name));
}

}  // namespace

Task<Result<DiskList>> list_disks(WholeNodeCall* call, DisksRequest request) {
    CO_TRY_ASSIGN(const base::NodeId only, co_await owner_named(call, request.node));
    ClusterStatus status = co_await cluster_status_for_alarms(call);
    DiskList list{.incomplete = status.error.value_or("")};
    if (!status.view && only != call->facts.node)
        co_return fail(Code::kUnavailable, list.incomplete);
    const MemberStatus self = call->whole->alarms->own_status();
    LeaderView view = std::move(status.view).value_or(LeaderView{.members = {self}});
    for (MemberStatus& member : view.members) {
        if (!request.node.empty() && member.node_id != only.hex()) continue;
        if (member.node_id == self.node_id) {
            member.disks = with_layout_state(self.disks, member.disks);
            member.mirrors = self.mirrors;
            for (DiskStatus& disk : member.disks) {
                const auto id = base::DiskId::from_hex(disk.disk_id);
                disk.lacks_segments = id && call->whole->disks->lacks_segments(*id);
            }
        }
        list.nodes.push_back({member.node, member.host, !member.is_down(), std::move(member.disks),
                              std::move(member.mirrors)});
    }
    list.layout = std::move(view.layout);
    co_return list;
}

Task<Result<FreePaths>> list_free_paths(DiskCall* node, DisksRequest request) {
    CO_TRY_ASSIGN(auto found, co_await owner_named(node, request.node));
    DiskOrder order{.action = "free"};
    CO_TRY_ASSIGN(auto outcome, co_await run_on_disk_owner(node, found, std::move(order)));
    co_return std::move(outcome.free);
}

Task<Result<AddedDisk>> add_disk(DiskCall* node, AddDiskRequest request) {
    CO_TRY_ASSIGN(auto found, co_await owner_named(node, request.node));
    DiskOrder order{.action = "add",
                    .path = request.path,
                    .is_from_shell = request.caller == nullptr,
                    .same_device = request.same_device};
    CO_TRY_ASSIGN(auto outcome, co_await run_on_disk_owner(node, found, std::move(order)));
    co_return std::move(outcome.added);
}

Task<Result<AddedDisk>> replace_disk(DiskCall* node, ReplaceDiskRequest request) {
    CO_TRY_ASSIGN(const NamedDisk old, co_await find_named_disk(node, request.node, request.disk));
    CO_TRY(check_has_no_replacement(node->cluster->roster(), old));
    DiskOrder order{.action = "add",
                    .path = request.path.empty() ? old.path : request.path,
                    .disk_id = old.id.hex(),
                    .is_from_shell = request.caller == nullptr,
                    .same_device = request.same_device};
    CO_TRY_ASSIGN(auto outcome, co_await run_on_disk_owner(node, old.node, std::move(order)));
    co_return std::move(outcome.added);
}

Task<Result<DiskDrain>> drain_disk(DiskCall* node, DrainDiskRequest request) {
    CO_TRY_ASSIGN(const NamedDisk disk, co_await find_named_disk(node, request.node, request.disk));
    CO_TRY_ASSIGN(const bool may_force, may_force_drain(*node));
    const bool is_forced = request.agreed && may_force;
    CO_TRY_ASSIGN(const cluster::DrainPlan plan, co_await node->cluster->controller().disks().drain(
                                                     disk.id, is_forced, node->changes()));
    if (plan.must_ask() && !may_force) co_return std::unexpected(forced_drain_error("disk drain"));
    DiskDrain answer{disk.name, disk.id.hex(), !plan.must_ask() || request.agreed};
    if (answer.draining) co_return answer;
    // Nothing has changed, so the audit log gets no record.
    node->waive_record();
    MemberRows then = node->cluster->roster().nodes();
    for (auto& [id, member] : then) {
        for (proto::Disk& row : *member.mutable_disks()) {
            if (meta::disk_id_of(row) == disk.id) row.set_state(proto::Disk::DRAINING);
        }
    }
    answer.question = drain_question(plan, node->cluster->roster().nodes(), then);
    co_return answer;
}

Task<Result<DiskDrain>> undrain_disk(DiskCall* node, DiskRequest request) {
    CO_TRY_ASSIGN(const NamedDisk disk, co_await find_named_disk(node, request.node, request.disk));
    CO_TRY(co_await node->cluster->controller().disks().undrain(disk.id, node->changes()));
    co_return DiskDrain{disk.name, disk.id.hex()};
}

Task<Result<DiskRemoval>> remove_disk(DiskCall* node, RemoveDiskRequest request) {
    CO_TRY_ASSIGN(const NamedDisk disk, co_await find_named_disk(node, request.node, request.disk));
    DiskRemoval answer{disk.name, disk.id.hex(), disk.path, true};
    cluster::DiskAdmin& verbs = node->cluster->controller().disks();
    if (!request.lost) {
        CO_TRY(co_await verbs.remove(disk.id, node->changes()));
        co_return answer;
    }
    CO_TRY_ASSIGN(const cluster::NodeLoss loss,
                  co_await verbs.remove_lost(disk.id, request.agreed, node->changes()));
    if (loss.is_removed) co_return answer;
    node->waive_record();
    answer.removed = false;
    answer.question = LossQuestion{.slots = loss.slots, .blobs = loss.blobs};
    if (!loss.needed.empty()) answer.question->needed = loss.needed;
    co_return answer;
}

// It needs no quorum, because the failure of this disk may be why there is none.
Task<Result<AcceptedDisk>> accept_disk(DiskCall* node, AcceptDiskRequest request) {
    const std::vector<proto::DiskHealth> own = node->disks->health();
    base::NodeId owner = node->facts.node;
    DiskOrder order{.action = "accept"};
    if (!request.disk.empty()) {
        CO_TRY_ASSIGN(const NamedDisk disk, disk_known_here(*node, owner, request.disk));
        owner = disk.node;
        order.disk_id = disk.id.hex();
    } else if (own.size() == 1) {
        order.disk_id = meta::disk_id_of(own[0].disk()).hex();
    } else {
        co_return fail(
            Code::kInvalid,
            fmt::format("{} has several disks: name one, as `hamster disk list` shows it",
                        node->facts.name));
    }
    CO_TRY_ASSIGN(auto outcome, co_await run_on_disk_owner(node, owner, std::move(order)));
    co_return std::move(outcome.accepted);
}

std::vector<Operation> disks_operations() {
    return {
        declare_operation("AcceptDisk", "POST /v1/disk/accept",
                          kAuditedChange | kRefusedWhileStarting | kNodeSpecific, accept_disk,
                          "Take a disk as healthy, as it is now; try it again if it is down")
            .with_audit_text("took a disk as healthy"),
        declare_operation("ListDisks", "POST /v1/disks",
                          kReads | kLongResponse | kRefusedWhileStarting, list_disks,
                          "Show the disks of all nodes"),
        declare_operation("ListFreePaths", "POST /v1/disks/free", kReads | kRefusedWhileStarting,
                          list_free_paths,
                          "Show the empty directories that can become disks of a node")
            .needs("admin:ListDisks"),
        declare_operation("AddDisk", "POST /v1/disks/add", kAuditedChange | kRefusedWhileStarting,
                          add_disk, "Give a node another disk"),
        declare_operation("ReplaceDisk", "POST /v1/disks/replace",
                          kAuditedChange | kRefusedWhileStarting, replace_disk,
                          "Add a disk that takes the place of another one")
            .with_audit_text("began to replace a disk"),
        declare_operation("DrainDisk", "POST /v1/disks/drain",
                          kAuditedChange | kRefusedWhileStarting, drain_disk,
                          "Begin to move all shards off a disk")
            .with_audit_text("began to drain a disk"),
        declare_operation("UndrainDisk", "POST /v1/disks/undrain",
                          kAuditedChange | kRefusedWhileStarting, undrain_disk,
                          "Cancel the drain of a disk")
            .with_audit_text("stopped draining a disk"),
        declare_operation("RemoveDisk", "POST /v1/disks/remove",
                          kAuditedChange | kRefusedWhileStarting, remove_disk,
                          "Take a drained or rebuilt disk out of its node for good")
            .with_audit_text("removed a disk"),
    };
}

}  // namespace hamster::admin
