// Computes what one or more nodes did between two snapshots of their metrics: rates from counters,
// latency quantiles from histograms, and the gauges as of the later snapshot. A counter that has
// decreased or is new counts from 0, so that a restart never shows as a negative rate. No I/O.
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

// Returns the quantile `share` (0 to 1) of a histogram in seconds, interpolated within its bucket,
// or nullopt if the histogram is empty. `buckets` is as in base::Series.
std::optional<double> quantile_of(std::span<const std::uint64_t> buckets, double share);
void add_buckets(std::span<const std::uint64_t> buckets, std::vector<std::uint64_t>* sum);

class Activity {
  public:
    // Adds one node's snapshots, taken `seconds` apart. If that is 0, only its gauges count.
    void add(const base::MetricsSnapshot& before, const base::MetricsSnapshot& now, double seconds);

    // The next three functions sum all series of the metric that have the labels in `only`. This
    // one returns the value of a gauge, or nullopt if there is no such series.
    [[nodiscard]] std::optional<double> level(std::string_view gauge,
                                              const base::Labels& only = {}) const;
    // Returns the increase per second, or nullopt if no time has passed.
    [[nodiscard]] std::optional<double> rate(std::string_view counter,
                                             const base::Labels& only = {}) const;
    [[nodiscard]] std::optional<double> quantile(std::string_view histogram, double share,
                                                 const base::Labels& only = {}) const;

    // Returns the requests per second that failed with a server error. Throttled requests do not
    // count, nor does 501 for what Hamster does not implement.
    [[nodiscard]] std::optional<double> error_rate() const;
    // Returns the values that `label` has in the series of the metric `name`.
    [[nodiscard]] std::set<std::string> values_of(std::string_view name,
                                                  std::string_view label) const;

  private:
    [[nodiscard]] std::vector<const base::Series*> find(std::string_view name,
                                                        const base::Labels& only) const;

    std::map<std::string, std::vector<base::Series>, std::less<>> series_;
    bool has_rates_ = false;
};

}  // namespace hamster::admin
