// The rules of usage and quotas: what a bucket adds to its owner's usage, and which writes a quota
// refuses. The state machine (apply) decides by these rules. The S3 server uses the same ones to
// refuse a request before it reads the body. Pure.
//
// A quota refuses only growth. So a bucket that is above its quota can always become smaller.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>

#include "meta/schema/keyspace.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// In SetQuota: the limit is taken away.
inline constexpr std::uint64_t kNoLimit = std::numeric_limits<std::uint64_t>::max();
// Bytes count as locked until the end of the hour in which their retention ends.
inline constexpr std::uint64_t kLockHourMs = 60ULL * 60 * 1000;

// What one bucket holds. It is uncounted while its delete markers and locks are not all known.
proto::Usage usage_of(const proto::BucketCounters& counters);

// The amounts that quotas limit. Every version with data counts as an object, also a noncurrent
// one. A delete marker does not, so that no delete makes a bucket larger.
struct UsageAmount {
    std::uint64_t bytes = 0;
    std::uint64_t objects = 0;
    bool operator==(const UsageAmount&) const = default;
};
UsageAmount amount_of(const proto::Usage& usage);
// By how much `after` is more than `before`; 0 where it is not.
UsageAmount growth_of(const UsageAmount& before, const UsageAmount& after);

// What the client is told if `growth` on top of `used` exceeds the quota. nullopt: it does not.
std::optional<std::string> quota_refusal(QuotaOf of, const proto::Quota& quota,
                                         const UsageAmount& used, const UsageAmount& growth);

}  // namespace hamster::meta
