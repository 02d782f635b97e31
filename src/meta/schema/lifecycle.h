// Evaluates the lifecycle rules of a bucket: which versions and uploads expire, and when. Pure.
//
// Days are counted as in S3: so many days after the thing was made, rounded up to the next midnight
// UTC.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "proto/records.pb.h"

namespace hamster::meta {

inline constexpr std::uint64_t kDayMs = 86'400'000;
inline constexpr std::uint64_t kShortestDayMs = 100;     // in tests
inline constexpr int kMaxLifecycleRules = 1000;          // S3
inline constexpr std::uint32_t kMaxNewerVersions = 100;  // S3: NewerNoncurrentVersions

struct Expiry {
    std::uint64_t at_ms = 0;
    const proto::Lifecycle::Rule* rule = nullptr;  // one of the rules that were given
};

// All that follows answers the first time, and nullopt for never.

// Of the newest version of a key, which is no delete marker.
std::optional<Expiry> expiry_of(const proto::Lifecycle& rules, std::string_view key,
                                const proto::Version& newest);
// Of a delete marker that is the only version of its key.
std::optional<Expiry> expiry_of_marker(const proto::Lifecycle& rules, std::string_view key,
                                       const proto::Version& marker);
// Of a version that is not the newest since then. `newer`: others that are not the newest either.
std::optional<Expiry> expiry_of_noncurrent(const proto::Lifecycle& rules, std::string_view key,
                                           const proto::Version& version, std::uint64_t since_ms,
                                           std::size_t newer);
std::optional<Expiry> expiry_of_upload(const proto::Lifecycle& rules, const proto::Upload& upload);

// Whether an enabled rule selects the version as it is `after` a change, and did not `before`.
// One that takes the place of a faster one does not count.
bool meets_another_rule(const proto::Lifecycle& rules, std::string_view key,
                        const proto::Version& before, const proto::Version& after);

// When to look at a key, one version of which is not the newest since then, whatever it is.
std::vector<std::uint64_t> noncurrent_looks(const proto::Lifecycle& rules, std::string_view key,
                                            std::uint64_t since_ms);
// Versions of the key that are not the newest since then, or longer, may have expired by now.
std::optional<std::uint64_t> noncurrent_until(const proto::Lifecycle& rules, std::string_view key,
                                              std::uint64_t now_ms);
// The most versions that a rule keeps besides the newest.
std::size_t most_kept(const proto::Lifecycle& rules);

// The midnight at `ms` or behind it.
std::uint64_t next_midnight(const proto::Lifecycle& rules, std::uint64_t ms);
// What all keys have in common that an enabled rule may be about; nullopt: there is no such rule.
std::optional<std::string> common_prefix(const proto::Lifecycle& rules);
// The time by which objects expire. It may be ahead of lock time (steady_time.h) by a day, so that
// clocks that leap forward end little.
std::uint64_t expiry_time(std::uint64_t stamp_ms, std::uint64_t lock_ms);
// Within the limits that apply counts on.
bool is_valid(const proto::Lifecycle& rules);

}  // namespace hamster::meta
