// Parses the dates in HTTP headers, XML, forms, policies and Hamster's own files. All of these use
// this one parser. Results are in milliseconds since 1970-01-01T00:00:00Z, or nullopt for invalid
// input. Nothing here allocates, and it is thread-safe. encoding.h formats dates.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace hamster::base {

// A date in one of these forms:
//
//     2026-11-22T14:43:50.123Z        ISO 8601. The fraction, the seconds, the zone and the whole
//                                     time may be missing. No zone means UTC
//     20261122T144350Z                the same without separators, as in x-amz-date
//     Sun, 22 Nov 2026 14:43:50 GMT   RFC 9110 and RFC 5322. The weekday may be missing
//     Sunday, 22-Nov-26 14:43:50 GMT  RFC 850
//     Sun Nov 22 14:43:50 2026        asctime
//
// A zone is Z, GMT, UTC, UT, or an offset: +02:00, +0200, +02, GMT+02:00. Other names of zones are
// refused, because they mean different things in different countries. Digits beyond milliseconds
// are dropped. A date before 1970 gives 0, so that conditions on it still order correctly.
std::optional<std::uint64_t> parse_date(std::string_view text);

// Like parse_date(), but also accepts the forms that only policy conditions allow: a year ("2026"),
// a month ("2026-11") or seconds since 1970. The result is negative before 1970.
std::optional<std::int64_t> parse_policy_date(std::string_view text);

}  // namespace hamster::base
