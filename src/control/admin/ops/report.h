// The admin operation that gathers a diagnostic bundle for a bug report: the status, settings and
// metrics of the cluster, and each node's system facts, jobs and recent log lines. It needs no
// leader, and lists what it could not get. The response holds no secret and no object key
// (redaction.h).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "admin/ops/live/jobs.h"
#include "admin/ops/metrics.h"
#include "admin/ops/settings.h"
#include "admin/ops/status.h"

namespace hamster::admin {

struct NodeReport {
    std::string name{};
    std::string version{};
    std::map<std::string, std::string> system{};
    std::map<std::string, std::string> settings{};
    std::optional<NodeStatus> status{};
    std::vector<JobStatus> jobs{};
    std::vector<std::string> log{};
    Fields fields() {
        return {{"name", &name, "The name of the node."},
                {"version", &version, "The release that the node runs."},
                {"system", &system, "Facts about the machine, by name."},
                {"settings", &settings, "The settings of the node, without secrets."},
                {"status", &status, "The status of the node."},
                {"jobs", &jobs, "The background work of the node."},
                {"log", &log, "Recent lines of its log."}};
    }
};

struct BugReport {
    std::string time{};
    std::vector<std::string> missing{};
    std::optional<Status> status{};
    std::optional<Settings> settings{};
    std::vector<NodeReport> nodes{};
    std::optional<ClusterMetrics> metrics{};
    std::optional<MetricsHistory> history{};
    Fields fields() {
        return {{"time", &time, "When the report was made."},
                {"missing", &missing, "What is not in the report, and why."},
                {"status", &status, "The status of the cluster."},
                {"settings", &settings, "The settings of the cluster."},
                {"nodes", &nodes, "What each node says of itself."},
                {"metrics", &metrics, "The metrics now."},
                {"history", &history, "The past values of the main series."}};
    }
};
runtime::Task<Result<BugReport>> get_report(WholeNodeCall* node, Nothing request);

// Serves the RPC cluster::kReport, with which another node collects this node's part.
runtime::Task<Result<std::string>> serve_report(Backend* node);

std::vector<Operation> report_operations();

}  // namespace hamster::admin
