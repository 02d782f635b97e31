#include "admin/alarms/self_check.h"

#include "admin/alarms/node_alarms.h"
#include "admin/backend.h"
#include "admin/ops/live/jobs.h"
#include "admin/ops/status.h"
#include "base/node_names.h"
#include "meta/schema/disks.h"

namespace hamster::admin {

namespace {

std::string why_clients_fail(const Backend& node) {
    if (node.state != State::kServing || node.checks->is_starting()) return {};
    const Result<void> ready = node.checks->readiness();
    return ready ? "" : base::with_node_names(ready.error().context);
}

}  // namespace

// The part that counts has registered the counter, with its help.
SelfCheck::SelfCheck(const Backend* node)
    : node_(node),
      wrong_stripes_total_(&node->metrics->counter("hamster_parity_contradictions_total", "")) {
    // Other nodes may request the health before the first check. Without this value they would let
    // lifecycle rules act.
    found_.set_recovered_to(recovered_to(*node_).value_or(""));
}

void SelfCheck::count_faults(std::uint64_t uptime_s) {
    RecentFaults::Counts corrupt;
    RecentFaults::Counts missing;
    RecentFaults::Counts failed;
    for (const proto::DiskHealth& one : node_->disks->health()) {
        const std::uint32_t number = one.disk().number();
        const base::DiskId id = meta::disk_id_of(one.disk());
        if (const auto stats = node_->disks->stats_of(id)) {
            corrupt[number] = stats->corrupt_slices;
            missing[number] = node_->reconciler->report_of(id).lost_slices;
            failed[number] = stats->failed_writes;
        } else {
            corrupt[number] = missing[number] = failed[number] = std::nullopt;
        }
    }
    found_.set_corrupt_slices(corrupt_slices_.update(corrupt, uptime_s));
    found_.set_missing_slices(missing_slices_.update(missing, uptime_s));
    found_.set_failed_writes(failed_writes_.update(failed, uptime_s));
    found_.set_wrong_stripes(wrong_stripes_.update(wrong_stripes_total_->value(), uptime_s));
    const DiskControl::FileDamage& files = node_->disks->file_damage();
    found_.set_damaged_files(damaged_files_.update(files.found, uptime_s));
    found_.set_unrepaired_files(files.unrepaired_text());
}

void SelfCheck::check() {
    const std::uint64_t uptime_s = node_->uptime_s();
    count_faults(uptime_s);
    found_.set_not_ready(why_clients_fail(*node_));
    found_.set_other_cluster(node_->cluster->links().other_cluster());
    found_.set_is_for_development(node_->facts.is_for_development);
    const Contradictions met = contradictions_of(*node_);
    found_.set_metadata_damage(metadata_damage_text(met));
    found_.set_contradictions(contradictions_text(met));
    found_.set_recovered_to(recovered_to(*node_).value_or(""));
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
