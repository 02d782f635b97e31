// The last day of the main series of one node, in two rings of fixed size: a point for each 5 s of
// the last 15 minutes, and one for each minute of the day. Only in memory. Pure.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <string_view>

#include "admin/metrics/activity.h"
#include "proto/metrics.pb.h"
#include "runtime/world.h"

namespace hamster::admin {

struct KeptSeries {
    enum class Over : std::uint8_t { kSum, kMean, kMost };
    std::string_view name;
    std::string_view help;
    Over time;   // how several values become one point: kMean or kMost
    Over nodes;  // how the points of all nodes become one: kSum or kMost
    std::optional<double> (*of)(const Activity& activity);
};
inline constexpr std::size_t kKeptSeries = 17;
std::span<const KeptSeries, kKeptSeries> kept_series();
// Whether one of them is made from this metric.
bool is_kept_metric(std::string_view name);

class History {
  public:
    static constexpr std::chrono::seconds kFineStep{5};
    static constexpr std::chrono::seconds kFineSpan = std::chrono::minutes(15);
    static constexpr std::chrono::seconds kStep = std::chrono::minutes(1);
    static constexpr std::chrono::seconds kSpan = std::chrono::days(1);
    static std::chrono::seconds step_for(std::chrono::seconds span) {
        return span <= kFineSpan ? kFineStep : kStep;
    }

    // What the node did until `uptime`, which never goes back. Steps without a call are gaps.
    void note(runtime::Micros uptime, const Activity& activity);
    // Fewer points if the node has not run so long.
    [[nodiscard]] proto::HistoryReply last(std::chrono::seconds span) const;

  private:
    using Point = std::array<float, kKeptSeries>;  // NaN: not known
    struct Ring {
        std::chrono::seconds step;
        std::chrono::seconds span;
        std::deque<Point> points{};  // span / step at most
        std::int64_t newest = -1;    // the number of the last point's step since the start
        std::array<float, kKeptSeries> counts{};  // of the values in the last point
        void note(runtime::Micros uptime, const Point& values);
    };

    Ring fine_{kFineStep, kFineSpan};
    Ring day_{kStep, kSpan};
};

}  // namespace hamster::admin
