// The admin operation that gathers what a bug report needs from all nodes. It needs no leader, and
// names what it could not get. The answer holds no secret and no key of an object.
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
        return {{"name", &name},     {"version", &version},
                {"system", &system}, {"settings", &settings},
                {"status", &status}, {"jobs", &jobs},
                {"log", &log}};
    }
};

struct BugReport {
    std::string time{};
    std::vector<std::string> missing{};  // what is not in it, and why
    std::optional<Status> status{};
    std::optional<Settings> settings{};
    std::vector<NodeReport> nodes{};
    std::optional<ClusterMetrics> metrics{};
    std::optional<MetricsHistory> history{};
    Fields fields() {
        return {{"time", &time},         {"missing", &missing}, {"status", &status},
                {"settings", &settings}, {"nodes", &nodes},     {"metrics", &metrics},
                {"history", &history}};
    }
};
runtime::Task<Result<BugReport>> get_report(WholeCall* node, Nothing request);

// The answer to cluster::kReport.
runtime::Task<Result<std::string>> answer_report(Backend* node);

}  // namespace hamster::admin
