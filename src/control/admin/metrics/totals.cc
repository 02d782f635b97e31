#include "admin/metrics/totals.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <utility>

#include "admin/metrics/activity.h"
#include "admin/metrics/history.h"

namespace hamster::admin {

namespace {

using SentMetric = proto::MetricsReply::Metric;

// Gauges of which each node has its own share.
constexpr std::string_view kSharesOfNodes[] = {
    "hamster_alarm",
    "hamster_body_memory_bytes",
    "hamster_build_info",
    "hamster_console_connections",
    "hamster_console_requests_in_flight",
    "hamster_disk_degraded",
    "hamster_disk_free_bytes",
    "hamster_disk_total_bytes",
    "hamster_jobs",
    "hamster_limit_queued_requests",
    "hamster_limit_requests",
    "hamster_limit_working_requests",
    "hamster_meta_apply_queue",
    "hamster_mirrors_lacking",
    "hamster_node_disk_degraded",
    "hamster_node_disk_down",
    "hamster_node_disk_free_bytes",
    "hamster_node_disk_info",
    "hamster_node_disk_stored_bytes",
    "hamster_node_disk_total_bytes",
    "hamster_overloaded",
    "hamster_ready",
    "hamster_repair_backlog_bytes",
    "hamster_repair_bytes_per_second",
    "hamster_repair_damaged_shards",
    "hamster_repair_missing_shards",
    "hamster_repair_moving_shards",
    "hamster_s3_connections",
    "hamster_s3_requests_in_flight",
    "hamster_shards_beyond_repair",
    "hamster_shards_disk_bytes",
    "hamster_shards_garbage_bytes",
    "hamster_shards_live_bytes",
    "hamster_shards_segments",
    "hamster_shards_shards",
    "hamster_store_disk_bytes",
    "hamster_store_full",
    "hamster_store_live_bytes",
};

// Figures of the whole cluster. The counters among them count the same on every node.
constexpr std::string_view kOfTheCluster[] = {
    "hamster_backup_bytes",
    "hamster_backup_complete_seconds",
    "hamster_backup_free_bytes",
    "hamster_backup_snapshot_age_seconds",
    "hamster_backup_written_bytes",
    "hamster_bucket_bytes",
    "hamster_bucket_last_write_timestamp_seconds",
    "hamster_bucket_locked_bytes",
    "hamster_bucket_objects",
    "hamster_buckets",
    "hamster_compression_saved_bytes",
    "hamster_degraded_blobs",
    "hamster_durability_bytes",
    "hamster_durability_known",
    "hamster_durability_objects",
    "hamster_durability_planned_failures",
    "hamster_held_buckets",
    "hamster_lock_time_behind_seconds",
    "hamster_locked_bytes",
    "hamster_master_keys_differ",
    "hamster_meta_commits_total",
    "hamster_meta_contradictions",
    "hamster_metadata_backup_outdated",
    "hamster_metadata_backup_seconds",
    "hamster_object_bytes",
    "hamster_objects",
    "hamster_protected_buckets",
    "hamster_quota_limit",
    "hamster_quota_used",
    "hamster_quotas_nearly_full",
    "hamster_raft_commit_index",
    "hamster_raft_lag_entries",
    "hamster_raft_term",
    "hamster_replication_failed_objects",
    "hamster_replication_lag_seconds",
    "hamster_replication_owed_bytes",
    "hamster_replication_owed_objects",
    "hamster_rotating",
    "hamster_site_lag_seconds",
    "hamster_site_owed_bytes",
    "hamster_site_owed_objects",
    "hamster_site_read_only",
    "hamster_site_ready",
    "hamster_site_role",
    "hamster_site_silent_seconds",
    "hamster_site_unreadable_objects",
    "hamster_site_waiting_changes",
    "hamster_target_failing_seconds",
    "hamster_target_feed_ratio",
    "hamster_target_lost_total",
    "hamster_target_oldest_seconds",
    "hamster_target_waiting",
    "hamster_undo_window_bytes",
    "hamster_undo_windows_shrinking",
    "hamster_unreadable_bytes",
    "hamster_unreadable_objects",
    "hamster_usage_counting",
};

static_assert(static_cast<int>(base::MetricType::kCounter) == SentMetric::COUNTER &&
              static_cast<int>(base::MetricType::kGauge) == SentMetric::GAUGE &&
              static_cast<int>(base::MetricType::kHistogram) == SentMetric::HISTOGRAM);

std::string_view how_to_total(const SentMetric& metric) {
    const auto is_in = [&metric](const auto& names) {
        return std::ranges::find(names, metric.name()) != std::end(names);
    };
    if (is_in(kOfTheCluster)) return kTotalOfCluster;
    return metric.type() != SentMetric::GAUGE || is_in(kSharesOfNodes) ? kTotalIsSum : kNoTotal;
}

MetricValue value_in(const proto::MetricsReply::Series& series, bool is_histogram) {
    if (!is_histogram) return {.value = series.value()};
    const std::vector<std::uint64_t> buckets(series.buckets().begin(), series.buckets().end());
    return {.count = std::accumulate(buckets.begin(), buckets.end(), std::uint64_t{0}),
            .sum = series.value(),
            .buckets = buckets};
}

void add_value(const MetricValue& value, std::optional<MetricValue>* total) {
    MetricValue& sum = total->has_value() ? **total : total->emplace();
    if (value.value) sum.value = sum.value.value_or(0) + *value.value;
    if (value.count) sum.count = sum.count.value_or(0) + *value.count;
    if (value.sum) sum.sum = sum.sum.value_or(0) + *value.sum;
    if (value.buckets) {
        add_buckets(*value.buckets, sum.buckets ? &*sum.buckets : &sum.buckets.emplace());
    }
}

struct Merging {
    ClusterMetric metric;
    std::map<std::map<std::string, std::string>, ClusterSeries> series;  // by labels
    std::string reporter;  // the node whose figures of the whole cluster count
};

// The leader comes first.
void merge_in(const std::string& node, const SentMetric& sent, Merging* into) {
    const std::string_view type = base::to_string(static_cast<base::MetricType>(sent.type()));
    ClusterMetric& metric = into->metric;
    if (metric.name.empty()) {
        metric = {sent.name(), std::string(type), sent.help(), std::string(how_to_total(sent)), {}};
        into->reporter = node;
    }
    if (metric.type != type) return;
    const bool counts =
        metric.total == kTotalIsSum || (metric.total == kTotalOfCluster && node == into->reporter);
    for (const proto::MetricsReply::Series& one : sent.series()) {
        std::map<std::string, std::string> labels;
        for (const auto& label : one.labels()) labels[label.name()] = label.value();
        ClusterSeries& series = into->series[labels];
        series.labels = std::move(labels);
        series.nodes[node] = value_in(one, sent.type() == SentMetric::HISTOGRAM);
        if (counts) add_value(series.nodes[node], &series.total);
    }
}

// A float has about 7 digits; what follows them in a double is noise.
double without_noise(double value) {
    if (value <= 0) return 0;
    const double digits = std::floor(std::log10(value)) - 5;
    const double unit = std::pow(10.0, std::abs(digits));
    return digits < 0 ? std::round(value * unit) / unit : std::round(value / unit) * unit;
}

void merge_in(const proto::HistoryReply::Series& sent, RecordedSeries::Over over,
              std::vector<std::optional<double>>* values) {
    auto into = values->rbegin();
    for (int at = sent.values_size() - 1; at >= 0 && into != values->rend(); --at, ++into) {
        const double value = sent.values(at);
        if (!std::isfinite(value)) continue;
        const double so_far = into->value_or(0);
        *into = over == RecordedSeries::Over::kSum ? so_far + value : std::max(so_far, value);
    }
}

}  // namespace

proto::MetricsReply reply_with(const base::MetricsSnapshot& snapshot) {
    proto::MetricsReply reply;
    for (const base::Metric& metric : snapshot) {
        SentMetric& sent = *reply.add_metrics();
        sent.set_name(metric.name);
        sent.set_help(metric.help);
        sent.set_type(static_cast<SentMetric::Type>(metric.type));
        for (const base::Series& series : metric.series) {
            proto::MetricsReply::Series& one = *sent.add_series();
            for (const auto& [name, value] : series.labels) {
                proto::MetricsReply::Label& label = *one.add_labels();
                label.set_name(name);
                label.set_value(value);
            }
            one.set_value(series.value);
            one.mutable_buckets()->Add(series.buckets.begin(), series.buckets.end());
        }
    }
    return reply;
}

ClusterMetrics merge_metrics(const std::vector<NodeReply<proto::MetricsReply>>& nodes) {
    // The highest term comes first, because a leader that is cut off may not know yet that there is
    // a newer one.
    std::vector<std::size_t> order(nodes.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::sort(order, std::greater<>(), [&nodes](std::size_t i) {
        return std::pair(nodes[i].reply.leads_term(), nodes.size() - i);
    });
    ClusterMetrics all;
    all.nodes.reserve(nodes.size());
    for (const auto& node : nodes) {
        all.nodes.push_back({.name = node.name});
        if (!node.silent.empty()) {
            all.nodes.back().silent = node.silent;
            continue;
        }
        all.nodes.back().uptime_seconds = static_cast<double>(node.reply.uptime_ms()) / 1000;
        if (&node == &nodes[order.front()] && node.reply.leads_term() != 0) all.leader = node.name;
    }
    std::map<std::string, Merging> merged;
    for (const std::size_t i : order) {
        for (const SentMetric& sent : nodes[i].reply.metrics()) {
            if (!SentMetric::Type_IsValid(sent.type())) continue;  // of a later release
            merge_in(nodes[i].name, sent, &merged[sent.name()]);
        }
    }
    all.metrics.reserve(merged.size());
    for (auto& [name, one] : merged) {
        for (auto& [labels, series] : one.series) one.metric.series.push_back(std::move(series));
        all.metrics.push_back(std::move(one.metric));
    }
    all.bucket_bounds_seconds.reserve(base::Histogram::kBuckets);
    for (int i = 0; i < base::Histogram::kBuckets; ++i) {
        all.bucket_bounds_seconds.push_back(static_cast<double>(base::Histogram::bound_us(i)) /
                                            1e6);
    }
    return all;
}

MetricsHistory merge_histories(const std::vector<NodeReply<proto::HistoryReply>>& nodes,
                               std::chrono::seconds span) {
    const std::chrono::seconds step = History::step_for(span);
    MetricsHistory all;
    all.step_seconds = static_cast<std::uint64_t>(step.count());
    all.nodes.reserve(nodes.size());
    for (const auto& node : nodes) {
        all.nodes.push_back({.name = node.name});
        if (!node.silent.empty()) {
            all.nodes.back().silent = node.silent;
        } else if (node.reply.step_s() != all.step_seconds) {
            all.nodes.back().silent = "its release keeps the history in other steps";
        }
    }
    all.series.reserve(kRecordedSeries);
    for (const RecordedSeries& kept : recorded_series()) {
        std::vector<std::optional<double>> values(static_cast<std::size_t>(span / step));
        for (const auto& node : nodes) {
            if (node.reply.step_s() != all.step_seconds) continue;
            for (const proto::HistoryReply::Series& sent : node.reply.series()) {
                if (sent.name() == kept.name) merge_in(sent, kept.nodes, &values);
            }
        }
        for (std::optional<double>& value : values) value = value.transform(without_noise);
        all.series.push_back({std::string(kept.name), std::string(kept.help), std::move(values)});
    }
    return all;
}

}  // namespace hamster::admin
