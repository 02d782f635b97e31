#include "cli/metrics/chart.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <string_view>

#include "cli/metrics/figures.h"
#include "cli/text/shown_text.h"

namespace hamster::cli {

namespace {

constexpr std::size_t kBarSteps = 8;  // within one line
using Bars = std::array<std::string_view, kBarSteps + 1>;
constexpr Bars kBlockBars = {" ", "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
constexpr Bars kAsciiBars = {" ", "_", ".", ":", "-", "=", "+", "*", "#"};
constexpr std::size_t kNarrowestChart = 10;
constexpr std::size_t kLargeChartLines = 8;

figures::Figure largest_of(std::span<const std::optional<double>> values) {
    return values.empty() ? std::nullopt : std::ranges::max(values);
}

std::string figure_of(const admin::HistorySeries& series, figures::Figure value) {
    const bool has_unit = series.name.contains("_second") || series.name.contains("_bytes");
    return has_unit ? figures::in_unit_of(series.name, value) : figures::count(value);
}

// The newest point may be a moment old, and have no value yet.
figures::Figure latest_of(const admin::HistorySeries& series) {
    const std::size_t size = series.values.size();
    if (size == 0) return std::nullopt;
    return series.values[size - 1] || size == 1 ? series.values[size - 1] : series.values[size - 2];
}

// "15 min ago        now"
std::string time_axis(const admin::MetricsHistory& history, std::size_t width) {
    const std::size_t points = history.series.empty() ? 0 : history.series.front().values.size();
    const std::uint64_t minutes = points * history.step_seconds / 60;
    const std::string ago = minutes > 0 && minutes % 60 == 0 ? fmt::format("{} h ago", minutes / 60)
                                                             : fmt::format("{} min ago", minutes);
    if (ago.size() + 4 > width) return figures::cut_to(ago, width);
    return fmt::format("{}{:>{}}", ago, "now", width - ago.size());
}

}  // namespace

std::vector<std::string> chart_of(std::span<const std::optional<double>> values, Canvas canvas) {
    const Bars& bars = canvas.has_blocks ? kBlockBars : kAsciiBars;
    const double most = largest_of(values).value_or(0);
    const auto steps = static_cast<double>(canvas.height * kBarSteps);
    std::vector<std::string> lines(canvas.height);
    for (std::size_t column = 0; column < canvas.width; ++column) {
        const std::size_t from = column * values.size() / canvas.width;
        const std::size_t to = std::max(from + 1, (column + 1) * values.size() / canvas.width);
        const auto value = largest_of(values.subspan(from, std::min(to, values.size()) - from));
        // The lowest step is for 0 alone: one error among thousands must show.
        std::size_t bar = value ? 1 : 0;
        if (value && *value > 0) {
            bar += static_cast<std::size_t>(std::ceil(*value / most * (steps - 1)));
        }
        for (std::size_t line = 0; line < canvas.height; ++line) {
            const std::size_t below = (canvas.height - 1 - line) * kBarSteps;
            lines[line] += bars[std::min(bar - std::min(bar, below), kBarSteps)];
        }
    }
    return lines;
}

std::vector<std::string> small_charts(const admin::MetricsHistory& history, Canvas canvas) {
    // Fixed, so that the charts do not move from frame to frame.
    constexpr std::size_t kFigureWidth = 11;
    const auto padded = [&](const std::string& text) {
        return fmt::format("{:>{}}", text, kFigureWidth);
    };
    std::size_t taken = 0;
    for (const auto& series : history.series) taken = std::max(taken, series.name.size());
    taken += 2 * kFigureWidth + 6;
    const Canvas one_line{std::max(canvas.width, taken + kNarrowestChart) - taken, 1,
                          canvas.has_blocks};
    std::vector<figures::Row> rows = {
        {"HISTORY", time_axis(history, one_line.width), padded("NOW"), padded("MOST")}};
    rows.reserve(history.series.size() + 1);
    for (const admin::HistorySeries& series : history.series) {
        rows.push_back({escape_for_display(series.name), chart_of(series.values, one_line).front(),
                        figure_of(series, latest_of(series)),
                        figure_of(series, largest_of(series.values))});
    }
    return figures::aligned(rows, 2, canvas.width);
}

std::vector<std::string> large_charts(const admin::MetricsHistory& history, Canvas canvas) {
    constexpr std::size_t kAxisWidth = 14;
    const Canvas inside{std::max(canvas.width, kAxisWidth + kNarrowestChart) - kAxisWidth,
                        kLargeChartLines, canvas.has_blocks};
    std::vector<std::string> lines;
    for (const admin::HistorySeries& series : history.series) {
        if (!lines.empty()) lines.emplace_back();
        lines.push_back(fmt::format("{}: {}. Now {}", escape_for_display(series.name),
                                    escape_for_display(series.help),
                                    figure_of(series, latest_of(series))));
        const std::vector<std::string> chart = chart_of(series.values, inside);
        for (std::size_t i = 0; i < chart.size(); ++i) {
            std::string mark = i + 1 == chart.size() ? "0" : "";
            if (i == 0) mark = figure_of(series, largest_of(series.values));
            lines.push_back(fmt::format("{:>{}} |{}", mark, kAxisWidth - 2, chart[i]));
        }
        lines.push_back(std::string(kAxisWidth, ' ') + time_axis(history, inside.width));
    }
    return lines;
}

}  // namespace hamster::cli
