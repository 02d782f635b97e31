// The admin operations that return the current metrics of the whole cluster, and their history over
// the last day. The node that receives the request queries all members in parallel
// (admin/ops/ask_members.h) and needs no leader. A member that does not reply in time is named in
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
    std::optional<std::string> silent{};  // why the node has not replied; absent if it has
    std::optional<double> uptime_seconds{};
    Fields fields() {
        return {{"name", &name}, {"silent", &silent}, {"uptime_seconds", &uptime_seconds}};
    }
};

// A counter or gauge has `value`, a histogram the other three.
struct MetricValue {
    std::optional<double> value{};
    std::optional<std::uint64_t> count{};
    std::optional<double> sum{};
    std::optional<std::vector<std::uint64_t>> buckets{};  // as in base::Series
    Fields fields() {
        return {{"value", &value}, {"count", &count}, {"sum", &sum}, {"buckets", &buckets}};
    }
};

struct ClusterSeries {
    std::map<std::string, std::string> labels;
    std::optional<MetricValue> total;
    std::map<std::string, MetricValue> nodes;  // by name
    Fields fields() { return {{"labels", &labels}, {"total", &total}, {"nodes", &nodes}}; }
};

inline constexpr std::string_view kTotalIsSum = "sum";
// the leader's value, or another node's
inline constexpr std::string_view kTotalOfCluster = "cluster";
inline constexpr std::string_view kNoTotal = "none";

struct ClusterMetric {
    std::string name;
    std::string type;  // counter, gauge or histogram
    std::string help;
    std::string total;                  // how totals are formed: one of the three constants above
    std::vector<ClusterSeries> series;  // ordered by their labels
    Fields fields() {
        return {{"name", &name},
                {"type", &type},
                {"help", &help},
                {"total", &total},
                {"series", &series}};
    }
};

struct ClusterMetrics {
    std::string time;
    std::optional<std::string> leader;  // if it is among the nodes that have answered
    std::vector<AskedNode> nodes;       // ordered by name
    std::vector<double> bucket_bounds_seconds;
    std::vector<ClusterMetric> metrics;  // ordered by name
    Fields fields() {
        return {{"time", &time},
                {"leader", &leader, kOrNull},
                {"nodes", &nodes},
                {"bucket_bounds_seconds", &bucket_bounds_seconds},
                {"metrics", &metrics}};
    }
};

struct MetricsRequest {
    std::vector<std::string> names{};  // the metrics whose names contain one of these; none: all
    std::string node{};                // a name; empty: all members
    Fields fields() { return {{"names", &names}, {"node", &node}}; }
};
runtime::Task<Result<ClusterMetrics>> get_metrics(MetricsCall* node, MetricsRequest request);

struct HistorySeries {
    std::string name;
    std::string help;
    std::vector<std::optional<double>> values;  // oldest first; null: no node knows
    Fields fields() { return {{"name", &name}, {"help", &help}, {"values", &values}}; }
};

struct MetricsHistory {
    std::string time;  // of the last value
    std::uint64_t step_seconds = 0;
    std::vector<AskedNode> nodes;
    std::vector<HistorySeries> series;
    Fields fields() {
        return {{"time", &time},
                {"step_seconds", &step_seconds},
                {"nodes", &nodes},
                {"series", &series}};
    }
};

struct HistoryRequest {
    std::uint64_t seconds = 86'400;  // how far back: a minute to a day
    std::string node{};              // a name; empty: all members
    Fields fields() { return {{"seconds", &seconds}, {"node", &node}}; }
};
runtime::Task<Result<MetricsHistory>> get_metrics_history(MetricsCall* node,
                                                          HistoryRequest request);

}  // namespace hamster::admin
