#include "cli/metrics/chart.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/metrics/figures.h"

namespace hamster::cli::chart_test {
namespace {

using ::testing::ElementsAre;
using Values = std::vector<std::optional<double>>;

TEST(Chart, TellsUnknownFromZeroFromLittle) {
    const Values values = {std::nullopt, 0, 0.001, 500, 1000};
    EXPECT_THAT(chart_of(values, {5, 1, true}), ElementsAre(" ▁▂▅█"));
    EXPECT_THAT(chart_of(values, {5, 2, false}), ElementsAre("   _#", " _.##"));
    EXPECT_THAT(chart_of(Values{0, 0}, {4, 1, false}), ElementsAre("____"));
    EXPECT_THAT(chart_of(Values{}, {2, 1, false}), ElementsAre("  "));
}

TEST(Chart, LosesNoPeak) {
    for (std::size_t at = 0; at < 100; ++at) {
        Values values(100, 0);
        values[at] = 5;
        EXPECT_EQ(std::ranges::count(chart_of(values, {7, 1, false}).front(), '#'), 1) << at;
    }
}

TEST(Figures, FollowTheUnitInTheName) {
    EXPECT_EQ(figures::in_unit_of("a_bytes_total", 1536), "1.5 KiB");
    EXPECT_EQ(figures::in_unit_of("a_bytes_per_second", 1536), "1.5 KiB/s");
    EXPECT_EQ(figures::in_unit_of("a_seconds", -0.0042), "-4.2 ms");
    EXPECT_EQ(figures::in_unit_of("a_seconds", -90'000), "-1 d 1 h");
    EXPECT_EQ(figures::in_unit_of("a_end_seconds", 86'400), "1970-01-02T00:00");
    EXPECT_EQ(figures::in_unit_of("a_total", 123'456'789), "123456789");
    EXPECT_EQ(figures::in_unit_of("a_total", std::nullopt), "-");
}

TEST(Figures, TablesLoseWholeColumns) {
    EXPECT_THAT(figures::aligned({{"A", "B", "C"}, {"größe", "12", "345"}}, 1, 12),
                ElementsAre("A       B", "größe  12"));
    EXPECT_EQ(figures::cut_at_word("one two three", 13), "one two three");
    EXPECT_EQ(figures::cut_at_word("one two three", 12), "one two ...");
    EXPECT_EQ(figures::cut_to("größe", 3), "grö");
}

}  // namespace
}  // namespace hamster::cli::chart_test
