// The admin operation that lists the background jobs of all nodes, with their state and progress.
// It queries the members directly and needs no leader. The texts for people are written here, so
// that the command line and the web console show the same. This file also has the metric and the
// alarm input about jobs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "admin/ops/metrics.h"
#include "jobs/job.h"

namespace hamster::admin {

struct JobStatus {
    std::string name{};
    std::string subject{};
    std::string node{};
    std::string runs_on{};  // leader or each-node
    bool is_chore = false;  // routine work, listed only on request or in trouble
    std::string state{};    // stalled, failing, waiting, running or idle
    std::uint64_t done = 0;
    std::optional<std::uint64_t> total{};
    std::string unit{};
    std::optional<std::uint64_t> seconds_left{};
    std::string waits_for{};
    std::uint64_t seconds_without_advance = 0;
    std::uint32_t failures = 0;  // in a row
    std::string last_error{};
    std::optional<std::uint64_t> seconds_since_error{};
    std::string progress{};  // for people
    std::string note{};      // for people: why it does not advance
    Fields fields() {
        return {{"name", &name},
                {"subject", &subject},
                {"node", &node},
                {"runs_on", &runs_on},
                {"is_chore", &is_chore},
                {"state", &state},
                {"done", &done},
                {"total", &total, kOrNull},
                {"unit", &unit},
                {"seconds_left", &seconds_left, kOrNull},
                {"waits_for", &waits_for},
                {"seconds_without_advance", &seconds_without_advance},
                {"failures", &failures},
                {"last_error", &last_error},
                {"seconds_since_error", &seconds_since_error, kOrNull},
                {"progress", &progress},
                {"note", &note}};
    }
};
JobStatus job_status(const jobs::Status& job, std::string node);

struct JobsRequest {
    bool all = false;    // also list the routine jobs that are healthy
    std::string node{};  // a name; empty: all members
    Fields fields() { return {{"all", &all}, {"node", &node}}; }
};
struct JobList {
    std::string summary{};
    std::vector<std::string> not_known{};  // sentences: which jobs may be missing
    std::vector<AskedNode> nodes{};
    std::vector<JobStatus> jobs{};  // the worst state comes first
    Fields fields() {
        return {
            {"summary", &summary}, {"not_known", &not_known}, {"nodes", &nodes}, {"jobs", &jobs}};
    }
};
runtime::Task<Result<JobList>> list_jobs(JobsCall* node, JobsRequest request);

// Serves the RPC cluster::kJobs, with which another node collects this node's jobs.
runtime::Task<Result<std::string>> answer_jobs(JobsCall node);
// Returns the jobs that make no progress, for `Concerns.stalled_jobs` in the health report.
std::vector<std::string> stalled_jobs(const jobs::Runner& runner);
// Registers their gauge. `runner` outlives every snapshot of the metrics.
void show_jobs(base::Metrics* metrics, const jobs::Runner* runner);

}  // namespace hamster::admin
