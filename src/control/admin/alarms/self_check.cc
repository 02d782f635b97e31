#include "admin/alarms/self_check.h"

#include "admin/alarms/node_alarms.h"
#include "admin/alerts/alerter.h"
#include "admin/backend.h"
#include "admin/ops/live/jobs.h"
#include "admin/ops/status.h"
#include "admin/ops/status_texts.h"
#include "base/node_names.h"
#include "meta/schema/disks.h"

namespace hamster::admin {

namespace {

using StoredFaults = proto::DiskRecord::RecentFaults;

// Lifecycle rules pause while this is not empty. A node that has no metadata yet cannot tell.
std::string reported_recovery(const Backend& node) {
    const bool may_be_unfinished =
        node.facts.keeps_unknown_shards && node.metadata->last_stamp() != 0;
    return recovered_to(node).value_or(std::string(may_be_unfinished ? kNoKnownRecovery : ""));
}

std::string why_clients_fail(const Backend& node) {
    if (node.state != State::kServing || node.checks->is_starting()) return {};
    const Result<void> ready = node.checks->readiness();
    return ready ? "" : base::with_node_names(ready.error().context);
}

}  // namespace

// The help text is empty because the component that increments the counter has registered it.
SelfCheck::SelfCheck(const Backend* node)
    : node_(node),
      wrong_stripes_total_(&node->metrics->counter("hamster_parity_contradictions_total", "")) {
    // Other nodes may request the health before the first check. Without this value, the time to
    // which an unfinished recovery has rolled the metadata back, they would let lifecycle rules
    // act.
    found_.set_recovered_to(reported_recovery(*node_));
}

RecentFaults& SelfCheck::faults_of(const base::DiskId& disk, std::uint64_t uptime_s) {
    const auto [own, is_new] = of_disks_.try_emplace(disk);
    if (!is_new) return own->second;
    for (const StoredFaults& faults : node_->disks->recent_faults_of(disk)) {
        const bool is_of_node = faults.kind() == StoredFaults::DAMAGED_FILES ||
                                faults.kind() == StoredFaults::WRONG_STRIPES;
        (is_of_node ? of_node_ : own->second).carry_over(faults, uptime_s);
    }
    return own->second;
}

// A disk that is down has its own alarm, which must end with its replacement. So its faults count
// only if it comes back.
void SelfCheck::count_faults(std::uint64_t uptime_s) {
    std::uint64_t corrupt = 0;
    std::uint64_t missing = 0;
    std::uint64_t failed = 0;
    std::vector<base::DiskId> in_use;
    for (const proto::DiskHealth& one : node_->disks->health()) {
        const base::DiskId id = meta::disk_id_of(one.disk());
        const auto stats = node_->disks->stats_of(id);
        if (!stats) {
            if (const auto down = of_disks_.find(id); down != of_disks_.end()) {
                down->second.restart_counters();
            }
            continue;
        }
        in_use.push_back(id);
        RecentFaults& faults = faults_of(id, uptime_s);
        corrupt += faults.update(StoredFaults::CORRUPT_SLICES, stats->corrupt_slices, uptime_s);
        missing += faults.update(StoredFaults::MISSING_SLICES,
                                 node_->reconciler->report_of(id).lost_slices, uptime_s);
        failed += faults.update(StoredFaults::FAILED_WRITES, stats->failed_writes, uptime_s);
    }
    found_.set_corrupt_slices(corrupt);
    found_.set_missing_slices(missing);
    found_.set_failed_writes(failed);
    found_.set_wrong_stripes(
        of_node_.update(StoredFaults::WRONG_STRIPES, wrong_stripes_total_->value(), uptime_s));
    const DiskControl::FileDamage& files = node_->disks->file_damage();
    found_.set_damaged_files(of_node_.update(StoredFaults::DAMAGED_FILES, files.found, uptime_s));
    found_.set_unrepaired_files(files.unrepaired_text());
    // The counts are stored so that the alarms survive a restart. Every disk gets those of the
    // node.
    for (const base::DiskId& id : in_use) {
        RecentFaults::Stored stored;
        of_disks_.at(id).store_in(&stored, uptime_s);
        of_node_.store_in(&stored, uptime_s);
        node_->disks->keep_recent_faults(id, stored);
    }
}

void SelfCheck::forget_faults(const base::DiskId& disk) {
    const std::uint64_t uptime_s = node_->uptime_s();
    count_faults(uptime_s);  // so that none of those up to now counts as a later one
    of_disks_[disk].forget();
    of_node_.forget();
    count_faults(uptime_s);
}

void SelfCheck::check() {
    const std::uint64_t uptime_s = node_->uptime_s();
    count_faults(uptime_s);
    found_.set_not_ready(why_clients_fail(*node_));
    found_.set_other_cluster(node_->cluster->links().other_cluster());
    found_.set_is_for_development(node_->facts.is_for_development);
    // Contradictions are metadata rows that are inconsistent with each other.
    const Contradictions met = contradictions_of(*node_);
    found_.set_metadata_damage(metadata_damage_text(met));
    found_.set_contradictions(contradictions_text(met));
    found_.set_recovered_to(reported_recovery(*node_));
    found_.set_failing_alerts(node_->alerter->failing_names());
    found_.set_unfit_disks(node_->disks->sums().unfit);
    found_.clear_stalled_jobs();
    for (const std::string& job : stalled_jobs(*node_->runner)) found_.add_stalled_jobs(job);
    const reconcile::ReconcileReport repair = node_->reconciler->report();
    if (repair.degraded_blobs == 0 || repair.restored_blobs != restored_blobs_) {
        repair_progressed_at_s_ = uptime_s;
    }
    restored_blobs_ = repair.restored_blobs;
    found_.set_lacking_s(uptime_s - repair_progressed_at_s_);
}

}  // namespace hamster::admin
