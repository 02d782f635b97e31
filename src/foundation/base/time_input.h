// Parses durations and points in time as an operator types them on the command line or in an admin
// request, such as "7d", "yesterday" or "2h ago". All values are in milliseconds, and invalid input
// gives nullopt. The caller passes the current time in.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace hamster::base {

inline constexpr std::uint64_t kDayInMs = 86'400'000;

// 90s, 15m, 2h, 7d, 2w, 1y (365 days), 1h30m, or with words: "7 days". A number without a unit is
// refused. So is M, which may mean months.
std::optional<std::uint64_t> parse_duration_ms(std::string_view text);
// Exact to the second, in a form that parse_duration_ms() reads: 90d, 36h.
std::string span_text(std::uint64_t ms);

// A date as parse_date() reads it, also with a space before the time; now, today or yesterday; or a
// span before now: 2h, "2h ago". Days are those of UTC.
std::optional<std::uint64_t> parse_point_in_time(std::string_view text, std::uint64_t now_ms);
// Whether the text names a day without a time, so that parse_point_in_time() returns the start of
// that day.
bool names_whole_day(std::string_view text);
// A list of the accepted forms, for error messages.
inline constexpr std::string_view kPointInTimeForms =
    "write 2026-11-22, \"2026-11-22 14:30\" (UTC), 2026-11-22T14:30+01:00, today, yesterday, or "
    "how long ago: 30m, 2h, 7d";

}  // namespace hamster::base
