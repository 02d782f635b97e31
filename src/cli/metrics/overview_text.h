// An overview for people: as a frame of `top`, and as the summary of `hamster metrics`. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/metrics/chart.h"
#include "cli/metrics/overview.h"

namespace hamster::cli {

struct FrameLine {
    enum class Tone : std::uint8_t { kPlain, kHead, kWarning, kBad };
    std::string text;
    Tone tone = Tone::kPlain;
};

// Never higher than the canvas. Where that is low, each table keeps its first rows, and the last
// tables go first. `history` may be null.
std::vector<FrameLine> frame_of(const Overview& overview, const admin::MetricsHistory* history,
                                Canvas canvas);

// Of overview_since_start().
std::string summary_of(const Overview& overview);

}  // namespace hamster::cli
