// The admin operations that return the current metrics of the whole cluster, and their history over
// the last day. The node that receives the request queries all members in parallel
// (admin/ops/query_members.h) and needs no leader. A member that does not reply in time is named in
// the response, and is missing from the totals.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/operation.h"

namespace hamster::admin {

struct AskedNode {
    std::string name{};
    std::optional<std::string> silent{};
    std::optional<double> uptime_seconds{};
    Fields fields() {
        return {{"name", &name, "The name of the node."},
                {"silent", &silent,
                 "Why the node has sent nothing. It is then missing from the totals."},
                {"uptime_seconds", &uptime_seconds, "How long it has been running."}};
    }
};

// A counter or gauge has `value`, a histogram the other three.
struct MetricValue {
    std::optional<double> value{};
    std::optional<std::uint64_t> count{};
    std::optional<double> sum{};
    std::optional<std::vector<std::uint64_t>> buckets{};  // as in base::Series
    Fields fields() {
        return {{"value", &value, "The value of a counter or gauge."},
                {"count", &count, "How many durations a histogram has."},
                {"sum", &sum, "The sum of these durations, in seconds."},
                {"buckets", &buckets,
                 "How many fell into each bucket, and last how many were longer. Not cumulative."}};
    }
};

struct ClusterSeries {
    std::map<std::string, std::string> labels;
    std::optional<MetricValue> total;
    std::map<std::string, MetricValue> nodes;
    Fields fields() {
        return {{"labels", &labels, "The values of the labels, by name."},
                {"total", &total, "The value for all nodes together."},
                {"nodes", &nodes, "The value of each node, by name."}};
    }
};

inline constexpr std::string_view kTotalIsSum = "sum";
// the leader's value, or another node's
inline constexpr std::string_view kTotalOfCluster = "cluster";
inline constexpr std::string_view kNoTotal = "none";

struct ClusterMetric {
    std::string name;
    std::string type;
    std::string help;
    std::string total;                  // how totals are formed: one of the three constants above
    std::vector<ClusterSeries> series;  // ordered by their labels
    Fields fields() {
        return {
            {"name", &name, "The name of the metric."},
            Field("type", &type, "Its type, as in Prometheus.").values("counter|gauge|histogram"),
            {"help", &help, "What it measures."},
            Field("total", &total,
                  "Whether a total is the sum of all nodes, one node's value for the whole "
                  "cluster, or absent.")
                .values("sum|cluster|none"),
            {"series", &series, "One series for each set of labels."}};
    }
};

struct ClusterMetrics {
    std::string time;
    std::optional<std::string> leader;
    std::vector<AskedNode> nodes;  // ordered by name
    std::vector<double> bucket_bounds_seconds;
    std::vector<ClusterMetric> metrics;
    Fields fields() {
        return {{"time", &time, "When the metrics were gathered."},
                {"leader", &leader, "The leader, if it is among the nodes that have answered.",
                 kOrNull},
                {"nodes", &nodes, "The nodes that were asked."},
                {"bucket_bounds_seconds", &bucket_bounds_seconds,
                 "The upper bounds of the buckets of every histogram."},
                {"metrics", &metrics, "The metrics, by name."}};
    }
};

struct MetricsRequest {
    std::vector<std::string> names{};
    std::string node{};
    Fields fields() {
        return {
            {"names", &names, "Only metrics whose names contain one of these texts. None: all."},
            {"node", &node, "Ask only the member with this name. Empty: all."}};
    }
};
runtime::Task<Result<ClusterMetrics>> get_metrics(MetricsCall* node, MetricsRequest request);

struct HistorySeries {
    std::string name;
    std::string help;
    std::vector<std::optional<double>> values;
    Fields fields() {
        return {{"name", &name, "The name of the metric."},
                {"help", &help, "What it measures."},
                {"values", &values,
                 "One value for each step, the oldest first. Null: no node knows it."}};
    }
};

struct MetricsHistory {
    std::string time;
    std::uint64_t step_seconds = 0;
    std::vector<AskedNode> nodes;
    std::vector<HistorySeries> series;
    Fields fields() {
        return {{"time", &time, "The time of the last value."},
                {"step_seconds", &step_seconds, "The time between two values."},
                {"nodes", &nodes, "The nodes that were asked."},
                {"series", &series, "The main series."}};
    }
};

struct HistoryRequest {
    std::uint64_t seconds = 86'400;
    std::string node{};
    Fields fields() {
        return {{"seconds", &seconds, "How far to look back: 60 to 86400."},
                {"node", &node, "Ask only the member with this name. Empty: all."}};
    }
};
runtime::Task<Result<MetricsHistory>> get_metrics_history(MetricsCall* node,
                                                          HistoryRequest request);

std::vector<Operation> metrics_operations();

}  // namespace hamster::admin
