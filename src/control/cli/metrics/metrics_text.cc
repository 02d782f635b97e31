#include "cli/metrics/metrics_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "admin/metrics/activity.h"
#include "cli/metrics/figures.h"
#include "cli/text/shown_text.h"

namespace hamster::cli {

namespace {

constexpr std::size_t kMostNodeColumns = 6;  // beyond that only the least and the most are shown
constexpr std::size_t kMostLargeCharts = 3;

// One row of a series.
struct SeriesRow {
    std::string title;
    std::string unit;  // a name that ends with it
    std::function<figures::Figure(const admin::MetricValue&)> of;
};

std::vector<SeriesRow> rows_of_series(const admin::ClusterMetric& metric,
                                      const admin::ClusterSeries& series) {
    std::string labels;
    for (const auto& [name, value] : series.labels) {
        if (!value.empty()) labels += escape_for_display(fmt::format("{}={} ", name, value));
    }
    if (metric.type != "histogram") {
        const auto resource = series.labels.find("resource");
        const bool is_bytes = resource != series.labels.end() && resource->second == "bytes";
        return {{labels, is_bytes ? "_bytes" : metric.name, &admin::MetricValue::value}};
    }
    const auto count = [](const admin::MetricValue& value) {
        return figures::Figure(static_cast<double>(value.count.value_or(0)));
    };
    const auto within = [](double share) {
        return [share](const admin::MetricValue& value) {
            return value.buckets ? admin::quantile_of(*value.buckets, share) : std::nullopt;
        };
    };
    return {{labels + "count", "", count},
            {labels + "p50", "_seconds", within(0.5)},
            {labels + "p99", "_seconds", within(0.99)}};
}

figures::Row cells_of(const admin::ClusterSeries& series, const SeriesRow& row,
                      const std::vector<std::string>& nodes) {
    std::vector<figures::Figure> values;
    values.reserve(nodes.size());
    for (const std::string& node : nodes) {
        const auto found = series.nodes.find(node);
        values.push_back(found == series.nodes.end() ? std::nullopt : row.of(found->second));
    }
    if (nodes.size() > kMostNodeColumns) {
        std::erase(values, std::nullopt);
        if (values.empty()) values.emplace_back();
        values = {std::ranges::min(values), std::ranges::max(values)};
    }
    if (nodes.size() > 1) values.insert(values.begin(), series.total.and_then(row.of));
    figures::Row cells = {"  " + row.title};
    cells.reserve(values.size() + 1);
    for (const figures::Figure& value : values)
        cells.push_back(figures::in_unit_of(row.unit, value));
    return cells;
}

std::string silent_nodes_text(const std::vector<admin::AskedNode>& nodes) {
    std::string text;
    for (const admin::AskedNode& node : nodes) {
        if (!node.silent) continue;
        text += fmt::format("{}\nWithout {}: {}.", text.empty() ? "\n" : "",
                            escape_for_display(node.name), escape_for_display(*node.silent));
    }
    return text;
}

}  // namespace

std::string metrics_text(const admin::ClusterMetrics& metrics) {
    std::vector<std::string> nodes;
    figures::Row head = {""};
    for (const admin::AskedNode& node : metrics.nodes) {
        if (node.silent) continue;
        nodes.push_back(node.name);
        head.push_back(escape_for_display(node.name));
    }
    if (nodes.size() > kMostNodeColumns) head = {"", "least", "most"};
    if (nodes.size() > 1) head.insert(head.begin() + 1, "cluster");
    std::string text;
    for (const admin::ClusterMetric& metric : metrics.metrics) {
        if (!text.empty()) text += "\n\n";
        text +=
            escape_for_display(fmt::format("{} ({}): {}", metric.name, metric.type, metric.help));
        if (metric.series.empty()) {
            text += "\n  no value now";
            continue;
        }
        std::vector<figures::Row> rows;
        if (nodes.size() > 1) rows.push_back(head);
        for (const admin::ClusterSeries& series : metric.series) {
            for (const SeriesRow& row : rows_of_series(metric, series)) {
                rows.push_back(cells_of(series, row, nodes));
            }
        }
        for (const std::string& line : figures::aligned(rows, 1)) text += "\n" + line;
    }
    return text + silent_nodes_text(metrics.nodes);
}

std::string history_text(const admin::MetricsHistory& history, Canvas canvas) {
    const std::vector<std::string> lines = history.series.size() <= kMostLargeCharts
                                               ? large_charts(history, canvas)
                                               : small_charts(history, canvas);
    return fmt::format("{}{}", fmt::join(lines, "\n"), silent_nodes_text(history.nodes));
}

}  // namespace hamster::cli
