#include "base/metrics.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/assert.h"

namespace hamster::base {
namespace {

bool is_metric_name(std::string_view name) {
    const auto allowed = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '_';
    };
    return !name.empty() && (name[0] < '0' || name[0] > '9') && std::ranges::all_of(name, allowed);
}

// Exposition format: backslash and line feed are escaped everywhere, quotes in label values.
std::string escaped(std::string_view text, bool quotes) {
    std::string out;
    for (const char c : text) {
        if (c == '\n') {
            out += "\\n";
            continue;
        }
        if (c == '\\' || (quotes && c == '"')) out.push_back('\\');
        out.push_back(c);
    }
    return out;
}

// The key of a series.
Labels in_order(Labels labels) {
    for (const auto& [name, value] : labels) HAMSTER_ASSERT(is_metric_name(name), name);
    std::ranges::sort(labels);
    return labels;
}

// a="1",b="2"
std::string labels_text(const Labels& labels) {
    std::string text;
    for (const auto& [name, value] : labels) {
        if (!text.empty()) text.push_back(',');
        text += fmt::format("{}=\"{}\"", name, escaped(value, true));
    }
    return text;
}

std::string number(double value) {
    if (std::isnan(value)) return "NaN";
    if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
    return fmt::format("{}", value);
}

// name{labels,extra} value
void add_sample(std::string* out, std::string_view name, std::string_view labels,
                std::string_view extra, std::string_view value) {
    *out += name;
    if (!labels.empty() || !extra.empty()) {
        const std::string_view comma = !labels.empty() && !extra.empty() ? "," : "";
        *out += fmt::format("{{{}{}{}}}", labels, comma, extra);
    }
    *out += fmt::format(" {}\n", value);
}

double seconds(std::uint64_t us) { return static_cast<double>(us) / 1e6; }

// The count is the sum of the buckets, so that a scrape amid observations still has its +Inf bucket
// equal to its count.
void add_histogram(std::string* out, const std::string& name, const Series& series) {
    const std::string labels = labels_text(series.labels);
    std::uint64_t total = 0;
    int bucket = 0;
    for (const std::uint64_t count : series.buckets) {
        total += count;
        const std::string bound = bucket < Histogram::kBuckets
                                      ? number(seconds(Histogram::bound_us(bucket)))
                                      : std::string("+Inf");
        add_sample(out, name + "_bucket", labels, fmt::format("le=\"{}\"", bound),
                   fmt::format("{}", total));
        ++bucket;
    }
    add_sample(out, name + "_sum", labels, "", number(series.value));
    add_sample(out, name + "_count", labels, "", fmt::format("{}", total));
}

}  // namespace

void Histogram::observe_us(std::uint64_t us) {
    int bucket = 0;
    while (bucket < kBuckets && us > bound_us(bucket)) ++bucket;
    buckets_[bucket].fetch_add(1, std::memory_order_relaxed);
    count_.fetch_add(1, std::memory_order_relaxed);
    sum_us_.fetch_add(us, std::memory_order_relaxed);
}

std::string_view to_string(MetricType type) {
    if (type == MetricType::kCounter) return "counter";
    return type == MetricType::kGauge ? "gauge" : "histogram";
}

std::string prometheus_text(const MetricsSnapshot& snapshot) {
    std::string out;
    for (const Metric& metric : snapshot) {
        out += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", metric.name,
                           escaped(metric.help, false), to_string(metric.type));
        for (const Series& series : metric.series) {
            if (metric.type == MetricType::kHistogram) {
                add_histogram(&out, metric.name, series);
            } else {
                add_sample(&out, metric.name, labels_text(series.labels), "", number(series.value));
            }
        }
    }
    return out;
}

void SeriesSink::add(std::vector<std::string> label_values, double value) {
    HAMSTER_ASSERT(label_values.size() == names_->size(), label_values.size(), names_->size());
    Labels labels;
    labels.reserve(label_values.size());
    for (std::size_t i = 0; i < label_values.size(); ++i) {
        labels.emplace_back((*names_)[i], std::move(label_values[i]));
    }
    labels = in_order(std::move(labels));
    if (values_.size() < kMaxSeries || values_.contains(labels)) values_[labels] += value;
}

Metrics::Family& Metrics::family(std::string_view name, std::string_view help, MetricType type) {
    HAMSTER_ASSERT(is_metric_name(name), name);
    const auto [at, is_new] = families_.try_emplace(std::string(name));
    Family& found = at->second;
    if (is_new) {
        found.type = type;
        found.help = help;
    }
    HAMSTER_ASSERT(found.type == type, name, to_string(found.type), to_string(type));
    return found;
}

Metrics::Family& Metrics::family_of_objects(std::string_view name, std::string_view help,
                                            MetricType type) {
    Family& found = family(name, help, type);
    HAMSTER_ASSERT(!found.collector, name);
    return found;
}

Counter& Metrics::counter(std::string_view name, std::string_view help, const Labels& labels) {
    const std::lock_guard lock(mutex_);
    return family_of_objects(name, help, MetricType::kCounter).counters[in_order(labels)];
}

Gauge& Metrics::gauge(std::string_view name, std::string_view help, const Labels& labels) {
    const std::lock_guard lock(mutex_);
    return family_of_objects(name, help, MetricType::kGauge).gauges[in_order(labels)];
}

Histogram& Metrics::histogram(std::string_view name, std::string_view help, const Labels& labels) {
    const std::lock_guard lock(mutex_);
    return family_of_objects(name, help, MetricType::kHistogram).histograms[in_order(labels)];
}

void Metrics::collect(std::string_view name, std::string_view help, MetricType type,
                      std::vector<std::string> label_names, Collector collector) {
    const std::lock_guard lock(mutex_);
    Family& found = family(name, help, type);
    HAMSTER_ASSERT(found.counters.empty() && found.gauges.empty(), name);
    found.label_names = std::move(label_names);
    found.collector = std::move(collector);
}

void Metrics::collect_gauges(std::string_view name, std::string_view help,
                             std::vector<std::string> label_names, Collector collector) {
    collect(name, help, MetricType::kGauge, std::move(label_names), std::move(collector));
}

void Metrics::collect_counters(std::string_view name, std::string_view help,
                               std::vector<std::string> label_names, Collector collector) {
    collect(name, help, MetricType::kCounter, std::move(label_names), std::move(collector));
}

void Metrics::gauge_fn(std::string_view name, std::string_view help, std::function<double()> fn) {
    collect_gauges(name, help, {}, [fn = std::move(fn)](SeriesSink& out) { out.add({}, fn()); });
}

std::vector<Series> Metrics::series_of(const Family& family) {
    SeriesSink collected(&family.label_names);
    if (family.collector) family.collector(collected);
    std::vector<Series> all;
    all.reserve(collected.values_.size() + family.counters.size() + family.gauges.size() +
                family.histograms.size());
    for (const auto& [labels, value] : collected.values_) all.push_back({labels, value, {}});
    for (const auto& [labels, counter] : family.counters) {
        all.push_back({labels, static_cast<double>(counter.value()), {}});
    }
    for (const auto& [labels, gauge] : family.gauges) {
        all.push_back({labels, static_cast<double>(gauge.value()), {}});
    }
    for (const auto& [labels, histogram] : family.histograms) {
        Series series{labels, seconds(histogram.sum_us_.load(std::memory_order_relaxed)), {}};
        series.buckets.reserve(Histogram::kBuckets + 1);
        for (const auto& count : histogram.buckets_) {
            series.buckets.push_back(count.load(std::memory_order_relaxed));
        }
        all.push_back(std::move(series));
    }
    return all;
}

MetricsSnapshot Metrics::snapshot(const std::function<bool(std::string_view)>& wanted) const {
    const std::lock_guard lock(mutex_);
    MetricsSnapshot all;
    for (const auto& [name, family] : families_) {
        if (wanted && !wanted(name)) continue;
        all.push_back({name, family.help, family.type, series_of(family)});
    }
    return all;
}

}  // namespace hamster::base
