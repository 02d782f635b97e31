#include "admin/ops/cluster_status.h"

#include <algorithm>
#include <set>
#include <utility>

#include "admin/alarms/cluster_alarms.h"
#include "admin/ops/free_space.h"
#include "admin/ops/status_texts.h"
#include "base/encoding.h"
#include "base/node_names.h"
#include "cluster/cluster.h"
#include "cluster/layout/kept_shards.h"
#include "cluster/voters/counted_hosts.h"

namespace hamster::admin {

using runtime::Task;

namespace {

MemberRole member_role(const proto::ClusterStatus::Member& member, bool leads) {
    if (leads) return MemberRole::kLeader;
    switch (member.role()) {
        case proto::ClusterStatus::Member::VOTER:
            return MemberRole::kVoter;
        case proto::ClusterStatus::Member::LEARNER:
            return MemberRole::kLearner;
        default:
            return MemberRole::kJoining;
    }
}

MemberState member_state(const proto::ClusterStatus::Member& member) {
    if (!member.is_reachable()) return MemberState::kDown;
    if (member.node().leaving()) {
        const bool is_empty =
            member.slots() == 0 && member.slots_pending() == 0 && member.blobs() == 0;
        return is_empty ? MemberState::kDrained : MemberState::kDraining;
    }
    const proto::Health& health = member.health();
    const proto::Repair& repair = health.repair();
    const bool is_damaged = repair.damaged().blobs() > 0 || repair.beyond_repair() > 0 ||
                            health.set_back().state() == proto::SetBack::LACKS_SHARDS;
    const bool is_degraded = health.full() || !health.trouble().empty() ||
                             !health.locked_keys().empty() || !health.disk_degraded().empty() ||
                             is_damaged;
    const bool fails = !health.concerns().not_ready().empty() ||
                       (!health.refusal().empty() && !says_full(health.refusal()));
    const bool has_sick_disk =
        std::ranges::any_of(health.disks(), [](const proto::DiskHealth& disk) {
            return is_out_of_use(disk) || disk.state() == proto::DiskHealth::DEGRADED;
        });
    return is_degraded || fails || has_sick_disk ? MemberState::kDegraded : MemberState::kUp;
}

RepairStatus repair_status(const proto::Repair& repair) {
    const auto backlog = [](const proto::Repair::Backlog& some) {
        return ShardBacklog{.shards = some.blobs(), .bytes = some.bytes()};
    };
    return {.missing = backlog(repair.missing()),
            .moving = backlog(repair.moving()),
            .damaged = backlog(repair.damaged()),
            .extra = backlog(repair.extra()),
            .held = repair.has_held() ? std::optional(backlog(repair.held())) : std::nullopt,
            .beyond_repair = repair.beyond_repair(),
            .degraded_objects = repair.degraded_blobs(),
            .restored_shards = repair.restored_blobs(),
            .restored_bytes = repair.restored_bytes(),
            .bytes_per_second = repair.bytes_per_s(),
            .seconds_left = repair.left_s(),
            .scrub_percent = repair.scrub_percent(),
            .scrub_passes = repair.scrub_passes(),
            .unchecked_percent = repair.unchecked_percent()};
}

void fill_set_back(const proto::SetBack& said, MemberVitals* out) {
    if (said.state() == proto::SetBack::LACKS_ENTRIES) out->set_back = "lacks_entries";
    if (said.state() == proto::SetBack::LACKS_SHARDS) out->set_back = "lacks_shards";
    if (said.state() == proto::SetBack::CAUGHT_UP) out->set_back = "caught_up";
    out->set_back_found_by = said.reporting_peer();
    if (said.at_ms() != 0) out->set_back_found_at = base::iso8601(said.at_ms());
    out->parted_from.assign(said.diverged_members().begin(), said.diverged_members().end());
}

MemberVitals vitals_in(const proto::Health& health, std::uint64_t now_ms) {
    const auto seconds_until = [now_ms](std::uint64_t end_ms) -> std::optional<std::uint64_t> {
        if (end_ms == 0) return std::nullopt;
        return (end_ms - std::min(end_ms, now_ms)) / 1000;
    };
    const proto::Concerns& concerns = health.concerns();
    const bool is_ahead = health.clock_ahead_ms() > 0;
    const auto ahead_ms = static_cast<std::uint64_t>(health.clock_ahead_ms());
    MemberVitals out{.not_ready = concerns.not_ready(),
                     .disk_degraded = health.disk_degraded(),
                     .metadata_damage = concerns.metadata_damage(),
                     .contradictions = concerns.contradictions(),
                     .recovered_to = concerns.recovered_to(),
                     .other_cluster = concerns.other_cluster(),
                     .development = concerns.is_for_development(),
                     .corrupt_slices = concerns.corrupt_slices(),
                     .missing_slices = concerns.missing_slices(),
                     .damaged_files = concerns.damaged_files(),
                     .unrepaired_files = concerns.unrepaired_files(),
                     .less_redundancy = health.less_redundancy(),
                     .failed_writes = concerns.failed_writes(),
                     .wrong_stripes = concerns.wrong_stripes(),
                     .lacking_seconds = concerns.lacking_s(),
                     .shedding_seconds = health.shedding_s(),
                     .stalled_ms = health.stalled_ms(),
                     .clock_ahead_ms = is_ahead ? ahead_ms : 0,
                     .clock_behind_ms = is_ahead ? 0 : 0 - ahead_ms,
                     .open_descriptors = health.open_descriptors(),
                     .descriptor_limit = health.descriptor_limit(),
                     .tls_seconds_left = seconds_until(health.tls_end_ms()),
                     .certificate_seconds_left = seconds_until(health.certificate_end_ms()),
                     .ca_seconds_left = seconds_until(health.ca_end_ms())};
    if (health.disk_full_in_s() > 0) out.disk_full_in_seconds = health.disk_full_in_s();
    out.stalled_jobs.assign(concerns.stalled_jobs().begin(), concerns.stalled_jobs().end());
    out.failing_alerts = concerns.failing_alerts();
    out.unfit_disks = concerns.unfit_disks();
    fill_set_back(health.set_back(), &out);
    return out;
}

// `roster` is this node's list of the members. cluster_time_now_ms() is the cluster's monotonic
// time, and clocks_now() the time that most of its clocks show.
MemberStatus member_status(const proto::ClusterStatus::Member& member, const std::string& leader,
                           const cluster::Roster& roster, meta::Group* metadata) {
    const proto::Node& node = member.node();
    const bool leads = node.node_id() == leader;
    MemberStatus out{
        .node = node.name(),
        .node_id = base::hex_encode(base::as_bytes(node.node_id())),
        .role = member_role(member, leads),
        .leader = leads,
        .state = member_state(member),
        .silent_ms = member.silent_ms(),
        .lag = member.lag(),
        .address = node.address(),
        .s3 = node.s3_address(),
        .host = node.host(),
        .zone = node.zone(),
        .capacity_bytes = node.capacity_bytes(),
        .version = node.version(),
        .blobs = member.blobs(),
        .leaving = node.leaving(),
        .slots = member.slots(),
        .slots_pending = member.slots_pending(),
        .seconds_since_join =
            meta::saturating_earlier_ms(metadata->cluster_time_now_ms(), node.joined_ms()) / 1000};
    add_health(member.health(), metadata->clocks_now(), &out);
    out.disks = disk_statuses(member);
    // The node's own figure is that of the disks with which it began.
    if (!node.disks().empty()) out.capacity_bytes = 0;
    for (const proto::Disk& disk : node.disks()) out.capacity_bytes += disk.capacity_bytes();
    if (out.is_down()) out.mirrors.reset();
    // A replaced member is named only until it has left the cluster.
    const auto replaced = base::NodeId::from_bytes(node.replaces());
    const proto::Node* const old = replaced ? roster.find(*replaced) : nullptr;
    if (old != nullptr) out.replaces = old->name();
    return out;
}

std::vector<std::string> notes_in(const proto::ClusterStatus& status) {
    std::vector<std::string> notes(status.notes().begin(), status.notes().end());
    std::set<std::string> key_notes;  // most nodes say the same
    for (const auto& member : status.members()) {
        if (!member.is_reachable()) continue;
        key_notes.insert(member.health().key_notes().begin(), member.health().key_notes().end());
    }
    notes.insert(notes.end(), key_notes.begin(), key_notes.end());
    return notes;
}

std::vector<MissingLink> missing_links_in(const proto::ClusterStatus& status) {
    std::vector<MissingLink> links;
    for (const proto::MissingLink& told : status.missing_links()) {
        MissingLink& link = links.emplace_back();
        link.error = base::with_node_names(told.error());
        link.seconds = told.lasted_ms() / 1000;
        for (const auto& member : status.members()) {
            if (member.node().node_id() == told.from()) link.from = member.node().name();
            if (member.node().node_id() != told.to()) continue;
            link.to = member.node().name();
            link.address = member.node().address();
        }
    }
    return links;
}

void add_what_disks_waste(LeaderView* view) {
    const std::vector<UnusedCapacity> unused = view->layout.value_or(LayoutStatus{}).unused;
    for (MemberStatus& member : view->members) {
        for (std::string& note : shared_device_notes(member.disks))
            view->notes.push_back(std::move(note));
        for (const UnusedCapacity& some : unused) {
            if (some.node != member.node) continue;
            for (DiskStatus& disk : member.disks) {
                if (!some.disk || some.disk == disk.disk) disk.unused_bytes = some.bytes;
            }
        }
    }
}

Task<ClusterStatus> ask_for_cluster_status(const ClusterCall* node, cluster::LiveFrom live_from) {
    cluster::Cluster* const cluster = node->cluster;
    auto asked = co_await cluster->controller().status(live_from);
    if (!asked) {
        ClusterStatus leaderless{.error = base::with_node_names(asked.error().context)};
        std::map<std::string, bool>& reaches = leaderless.reaches.emplace();
        for (const auto& [id, member] : cluster->roster().nodes()) {
            if (id != node->facts.node) reaches[member.name()] = cluster->links().is_up(id);
        }
        co_return leaderless;
    }
    const proto::ClusterStatus& status = *asked;
    const auto leader = base::NodeId::from_bytes(status.leader()).value_or(base::NodeId{});
    LeaderView view{.leader = cluster->roster().name_of(leader),
                    .term = status.term(),
                    .commit = status.commit(),
                    .changing = status.is_changing(),
                    .layout = layout_status(status),
                    .durability = durability_status(status),
                    .key_difference = status.key_difference(),
                    .notes = notes_in(status),
                    .upgrade = releases_in(*cluster, status),
                    .missing_links = missing_links_in(status)};
    const cluster::CountedHosts hosts(status);
    for (const auto& member : status.members()) {
        view.members.push_back(
            member_status(member, status.leader(), cluster->roster(), node->metadata));
        view.members.back().host = hosts.of(member.node().host());
        if (member.node().leaving())
            view.members.back().needed = cluster::why_needed(status, member);
    }
    std::ranges::sort(view.members, {}, &MemberStatus::node);
    // The leader also counts blobs that only await their collection, which no conversion takes.
    if (view.layout && says_too_few_failure_domains(view.layout->hindrance) &&
        stored_objects_fit(view)) {
        std::string& hindrance = view.layout->hindrance;
        hindrance = hindrance.substr(0, hindrance.find(':')) +
                    ": they are converted or deleted, but their old shards are still there";
    }
    add_what_disks_waste(&view);
    if (view.layout) {
        const proto::Layout& layout = status.layout().layout();
        const placement::Profile profile{std::max(layout.k(), 1U), layout.m()};
        view.layout->fits_bytes = bytes_that_fit(view.members, profile);
    }
    co_return ClusterStatus{.view = std::move(view)};
}

}  // namespace

void add_health(const proto::Health& health, std::uint64_t now_ms, MemberStatus* member) {
    member->full = health.full() || health.room() != proto::ROOM_ENOUGH;
    member->trouble = health.trouble();
    member->locked_keys = health.locked_keys();
    member->key_alarm = health.key_alarm();
    member->audit_stream_error = health.audit_stream_error();
    member->key_lack = health.key_lack();
    member->clear_text = health.clear_text();
    member->lacks_master_key = health.lacks_master_key();
    member->corrupt_slices = health.corrupt_slices();
    member->holds_level = health.holds_level();
    member->refusal = health.refusal();
    member->wants_metadata = health.wants_state();
    if (health.disk_total_bytes() > 0) {
        member->disk_free_bytes = health.disk_free_bytes();
        member->disk_total_bytes = health.disk_total_bytes();
    }
    if (health.has_repair()) member->repair = repair_status(health.repair());
    if (!health.version().empty()) member->uptime_seconds = health.uptime_s();
    if (health.has_concerns()) member->vitals = vitals_in(health, now_ms);
    if (health.has_mirrors()) member->mirrors = mirror_status(health.mirrors());
    if (health.has_links()) member->not_serving = health.not_serving();
}

MemberStatus status_of_report(const proto::ClusterStatus::Member& member, std::uint64_t now_ms) {
    MemberStatus out{.node = member.node().name(),
                     .node_id = base::hex_encode(base::as_bytes(member.node().node_id()))};
    add_health(member.health(), now_ms, &out);
    out.host = member.node().host();
    out.disks = disk_statuses(member);
    return out;
}

Task<ClusterStatus> cluster_status(const ClusterCall* node) {
    return ask_for_cluster_status(node, cluster::LiveFrom::kRows);
}

Task<ClusterStatus> cluster_status_for_alarms(const ClusterCall* node) {
    // The census is the count of blobs that a node keeps in memory.
    return ask_for_cluster_status(node, cluster::LiveFrom::kCensus);
}

}  // namespace hamster::admin
