// What nodes did between two snapshots of their metrics: rates of counters, latencies from
// histograms, and the gauges as they are at the end. A counter that went back, or is new, counts
// from 0, so that a restart never shows as a negative rate. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/metrics.h"

namespace hamster::admin {

// The seconds within which `share` of the durations lay, estimated inside their bucket. `buckets`
// as in base::Series. nullopt: there are no durations.
std::optional<double> quantile_of(std::span<const std::uint64_t> buckets, double share);
void add_buckets(std::span<const std::uint64_t> buckets, std::vector<std::uint64_t>* sum);

class Activity {
  public:
    // One node more. With `seconds` of 0 only its gauges count.
    void add(const base::MetricsSnapshot& before, const base::MetricsSnapshot& now, double seconds);

    // These three add up all series of the name that have the labels in `only`.
    // nullopt: there is no such series.
    [[nodiscard]] std::optional<double> level(std::string_view gauge,
                                              const base::Labels& only = {}) const;
    // Per second. nullopt: no time has passed.
    [[nodiscard]] std::optional<double> rate(std::string_view counter,
                                             const base::Labels& only = {}) const;
    [[nodiscard]] std::optional<double> quantile(std::string_view histogram, double share,
                                                 const base::Labels& only = {}) const;

    // Requests per second that failed through the cluster's fault. Refusals of the limiter are no
    // errors, nor is 501 for what Hamster does not implement.
    [[nodiscard]] std::optional<double> error_rate() const;
    [[nodiscard]] std::set<std::string> values_of(std::string_view name,
                                                  std::string_view label) const;

  private:
    [[nodiscard]] std::vector<const base::Series*> find(std::string_view name,
                                                        const base::Labels& only) const;

    std::map<std::string, std::vector<base::Series>, std::less<>> series_;
    bool has_rates_ = false;
};

}  // namespace hamster::admin
