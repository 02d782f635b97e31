#include "admin/alarms/own_concerns.h"

#include "admin/alarms/node_alarms.h"
#include "admin/backend.h"
#include "admin/ops/live/jobs.h"
#include "admin/ops/status.h"
#include "base/node_names.h"

namespace hamster::admin {

namespace {

std::string why_clients_fail(const Backend& node) {
    if (node.state != State::kServing || node.checks->is_starting()) return {};
    const Result<void> ready = node.checks->readiness();
    return ready ? "" : base::with_node_names(ready.error().context);
}

}  // namespace

// The parts that count have registered these counters, with their help.
OwnConcerns::OwnConcerns(const Backend* node)
    : node_(node),
      corrupt_slices_{&node->metrics->counter("hamster_shards_corrupt_slices_total", "")},
      missing_slices_{&node->metrics->counter("hamster_lost_slices_total", "")},
      failed_writes_{&node->metrics->counter("hamster_shards_poisoned_segments_total", "")},
      wrong_stripes_{&node->metrics->counter("hamster_parity_contradictions_total", "")} {}

void OwnConcerns::look_for_disks_down(std::uint64_t uptime_s) {
    const std::vector<proto::DiskHealth> disks = node_->disks->health();
    for (const proto::DiskHealth& disk : disks) {
        const bool is_undecided =
            disk.state() == proto::DiskHealth::OPENING || disk.state() == proto::DiskHealth::HANGS;
        if (disks.size() == 1 || is_undecided) continue;
        if (!is_out_of_use(disk)) {
            working_disks_.insert(disk.disk().number());
        } else if (working_disks_.erase(disk.disk().number()) > 0) {
            for (Fault* const fault : {&corrupt_slices_, &missing_slices_, &failed_writes_}) {
                fault->recent.note_disk_down(uptime_s);
            }
        }
    }
}

void OwnConcerns::look() {
    const std::uint64_t uptime_s = node_->uptime_s();
    look_for_disks_down(uptime_s);
    const auto recent = [uptime_s](Fault& fault) {
        return fault.recent.update(fault.total->value(), uptime_s);
    };
    found_.set_not_ready(why_clients_fail(*node_));
    found_.set_other_cluster(node_->cluster->links().other_cluster());
    found_.set_corrupt_slices(recent(corrupt_slices_));
    found_.set_missing_slices(recent(missing_slices_));
    found_.set_failed_writes(recent(failed_writes_));
    found_.set_wrong_stripes(recent(wrong_stripes_));
    const Contradictions met = contradictions_of(*node_);
    found_.set_metadata_damage(metadata_damage_text(met));
    found_.set_contradictions(contradictions_text(met));
    found_.set_recovered_to(recovered_to(*node_).value_or(""));
    found_.clear_stalled_jobs();
    for (const std::string& job : stalled_jobs(*node_->runner)) found_.add_stalled_jobs(job);
    const reconcile::ReconcileReport repair = node_->reconciler->report();
    if (repair.degraded_blobs == 0 || repair.restored_blobs != restored_blobs_) {
        repair_got_on_at_s_ = uptime_s;
    }
    restored_blobs_ = repair.restored_blobs;
    found_.set_lacking_s(uptime_s - repair_got_on_at_s_);
}

}  // namespace hamster::admin
