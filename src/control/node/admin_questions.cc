#include "node/admin_questions.h"

#include "admin/alerts/alerter.h"
#include "admin/ops/backups/snapshots.h"
#include "admin/ops/disks/own_disks.h"
#include "admin/ops/live/jobs.h"
#include "admin/ops/live/trace.h"
#include "admin/ops/report.h"

namespace hamster::node {

void answer_admin_questions(cluster::Cluster* cluster, admin::Backend* backend) {
    cluster->links().answer(cluster::kJobs, [backend](base::NodeId, const std::string&) {
        return admin::serve_jobs(admin::JobsCall(backend));
    });
    cluster->links().answer(cluster::kTrace, [backend](base::NodeId, const std::string& question) {
        return admin::serve_trace(admin::TraceCall(backend), question);
    });
    cluster->links().answer(cluster::kDisks, [backend](base::NodeId, const std::string& order) {
        return admin::serve_disks(backend, order);
    });
    cluster->links().answer(
        cluster::kBackupSnapshots, [backend](base::NodeId, const std::string& question) {
            return admin::serve_backup_snapshots(admin::TransferCall(backend), question);
        });
    cluster->links().answer(cluster::kAlerts, [backend](base::NodeId from, std::string state) {
        return backend->alerter->serve(from, std::move(state));
    });
    cluster->links().answer(cluster::kReport, [backend](base::NodeId, const std::string&) {
        return admin::serve_report(backend);
    });
}

}  // namespace hamster::node
