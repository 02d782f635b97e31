// Draws time series from the metrics history as bar charts made of characters, for `hamster top`
// and `hamster metrics`. Bars start at 0, and the highest fills the chart. A column that covers
// several values shows the largest, so that no peak is lost. A time without a value stays empty.
// Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "admin/ops/metrics.h"

namespace hamster::cli {

// What a terminal can show.
struct Canvas {
    std::size_t width = 100;
    std::size_t height = std::string::npos;
    bool has_blocks = false;  // of Unicode; else ASCII stands in
};

// `canvas.height` lines of `canvas.width` characters, the top one first.
std::vector<std::string> chart_of(std::span<const std::optional<double>> values, Canvas canvas);

// A head, and for each series one line: its name, its chart, and its last and largest value.
std::vector<std::string> small_charts(const admin::MetricsHistory& history, Canvas canvas);
// For each series a chart of several lines, with its axes.
std::vector<std::string> large_charts(const admin::MetricsHistory& history, Canvas canvas);

}  // namespace hamster::cli
