#include "admin/alarms/assessment.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "admin/alarms/cluster_alarms.h"
#include "admin/alarms/node_alarms.h"
#include "base/ascii_case.h"
#include "base/units.h"

namespace hamster::admin {

namespace {

bool is_node_of(const MemberStatus& member, const NodeStatus& here) {
    return member.node_id == here.node_id || member.node == here.node;
}

bool is_one_of(const Alarm& alarm, std::initializer_list<AlarmId> ids) {
    return std::ranges::any_of(ids, [&alarm](AlarmId id) {
        return alarm.name == alarm_kinds()[std::to_underlying(id)].name;
    });
}

// Whether the alarm `cause` can account for `symptom`. All these alarms are critical, so moving a
// cause to the front keeps the order by severity.
bool explains(const Alarm& cause, const Alarm& symptom) {
    using enum AlarmId;
    const bool is_disk = is_one_of(cause, {kDiskFailed});
    if (is_one_of(symptom, {kObjectsUnreadable})) return is_disk;
    if (cause.subject != symptom.subject) return false;
    if (is_one_of(symptom, {kMetadataDamaged, kMetadataFailed})) return is_disk;
    return is_one_of(symptom, {kNoLeader}) && (is_disk || is_one_of(cause, {kMetadataFailed}));
}

// The first alarm becomes the summary, and operators follow its advice first. So it must be the
// cause, not a symptom.
std::vector<Alarm> with_cause_first(std::vector<Alarm> alarms) {
    for (auto at = alarms.begin(); at != alarms.end(); ++at) {
        if (explains(*at, alarms.front())) std::rotate(alarms.begin(), at, at + 1);
    }
    return alarms;
}

// Once all objects fit the disks, another `hamster optimize` would not end the alarm sooner.
std::vector<Alarm> with_ended_conversion(std::vector<Alarm> alarms, const LeaderView& cluster) {
    for (Alarm& alarm : alarms) {
        if (!is_one_of(alarm, {AlarmId::kLayoutStuck}) || !stored_objects_fit(cluster)) continue;
        alarm.action =
            "Wait. All objects fit the disks now, and the alarm ends once their old shards are "
            "deleted.";
    }
    return alarms;
}

std::vector<Alarm> all_alarms(const NodeStatus& here, MemberStatus self,
                              const ClusterStatus& cluster,
                              const std::vector<std::string>& own_notes) {
    // To compute `here`, the node has read more rows than its periodic self-check does, so it may
    // have found more damage.
    MemberVitals& vitals = self.vitals ? *self.vitals : self.vitals.emplace();
    vitals.metadata_damage = metadata_damage_text(here.contradictions);
    vitals.contradictions = contradictions_text(here.contradictions);
    if (cluster.view) {
        for (const MemberStatus& member : cluster.view->members) {
            if (is_node_of(member, here))
                self.disks = with_layout_state(std::move(self.disks), member.disks);
        }
    }
    Alarms alarms;
    raise_for_node(self, &alarms);
    raise_for_metadata(here, &alarms);
    if (cluster.view) {
        raise_for_cluster(*cluster.view, &alarms);
        for (const MemberStatus& member : cluster.view->members) {
            if (!is_node_of(member, here)) raise_for_node(member, &alarms);
        }
    } else if (cluster.error) {
        raise_without_leader(self, *cluster.error, own_notes, &alarms);
    }
    std::vector<Alarm> all = with_undo_windows(alarms.all(), here.undo_windows);
    if (cluster.view) all = with_ended_conversion(std::move(all), *cluster.view);
    return with_cause_first(std::move(all));
}

// Returns why the verdict cannot be "all is well" although no alarm says so: a node starts or
// stops, a leader is being elected, or shards, links or durability have not been checked yet.
std::string what_is_not_known(const NodeStatus& here, const ClusterStatus& cluster,
                              const std::vector<Alarm>& alarms) {
    // This only avoids printing the same words twice, whatever they are.
    const auto is_untold = [&alarms](const std::string& words) {
        const auto tells = [&words](const Alarm& alarm) { return alarm.text.contains(words); };
        return !words.empty() && std::ranges::none_of(alarms, tells);
    };
    std::vector<std::string> reasons;
    if (is_untold(here.not_ready)) {
        reasons.push_back(fmt::format("this node is not ready{}: {}",
                                      here.state == State::kDraining ? "" : " yet",
                                      here.not_ready));
    }
    for (const HistoryNotice& one : here.second_histories) {
        if (!one.summary.empty()) continue;
        reasons.push_back(fmt::format("{} is comparing the metadata in {}", one.node, one.path));
    }
    if (cluster.error && is_untold(*cluster.error)) reasons.push_back(*cluster.error);
    if (cluster.view) {
        std::string why = why_risk_is_unknown(*cluster.view);
        if (why.empty()) why = first_unhealthy_text(*cluster.view, here.node);
        if (!why.empty()) reasons.push_back(std::move(why));
    }
    return fmt::format("{}", fmt::join(reasons, "; "));
}

Assessment conclude(std::vector<Alarm> alarms, std::string not_known) {
    Assessment out{.not_known = std::move(not_known), .alarms = std::move(alarms)};
    const bool needs_action = !out.alarms.empty() && out.alarms.front().severity != kInfo;
    if (needs_action) {
        out.verdict = out.alarms.front().severity;
    } else {
        out.verdict = out.not_known.empty() ? kVerdictOk : kVerdictUnknown;
    }
    if (out.verdict == kVerdictUnknown) {
        out.summary = fmt::format("UNKNOWN: {}.", out.not_known);
    } else if (out.alarms.empty()) {
        out.summary = "All is well.";
    } else if (const std::size_t more = out.alarms.size() - 1; more > 0) {
        out.summary = fmt::format("{} (and {}).", headline(out.alarms.front()),
                                  base::count_text(more, "more alarm"));
    } else {
        out.summary = headline(out.alarms.front()) + ".";
    }
    return out;
}

}  // namespace

std::vector<Alarm> with_undo_windows(std::vector<Alarm> alarms, const UndoWindowSurvey& windows) {
    using enum AlarmId;
    if (windows.buckets == 0) return alarms;
    for (Alarm& alarm : alarms) {
        if (!is_one_of(alarm, {kDiskFull, kDiskNearlyFull, kDiskFullSoon})) continue;
        alarm.text += fmt::format("; the undo windows of the cluster hold {}",
                                  base::bytes_text(windows.held_bytes));
        alarm.action +=
            " In a protected bucket, deleting objects frees nothing until they have left the undo "
            "window, and Hamster never removes them early by itself. `hamster usage` shows what "
            "each window holds. `hamster erase` removes versions early and permanently; it asks "
            "first.";
    }
    return alarms;
}

Assessment assess(const NodeStatus& here, MemberStatus self, const ClusterStatus& cluster,
                  const std::vector<std::string>& own_notes) {
    std::vector<Alarm> alarms = all_alarms(here, std::move(self), cluster, own_notes);
    std::string not_known = what_is_not_known(here, cluster, alarms);
    Assessment out = conclude(std::move(alarms), std::move(not_known));
    // This does not go into `not_known`: the alarms are complete, and `hamster repair` acts on
    // them.
    if (here.temporary && out.verdict == kVerdictOk) {
        out.verdict = kVerdictUnknown;
        out.summary =
            "UNKNOWN: `hamster repair` runs this node for a while, and it serves no clients.";
    }
    return out;
}

std::string headline(const Alarm& alarm) {
    return fmt::format("{}: {}", base::upper_case(alarm.severity), alarm.text);
}

}  // namespace hamster::admin
