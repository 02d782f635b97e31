// How close a stored version is to being lost, given the shards that the nodes report. Damage that
// no read and no scrub has found yet is not counted. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/ids.h"
#include "objects/peers/holding.h"

namespace hamster::reconcile {

// The worst last.
enum class Risk : std::uint8_t {
    kSafe,         // it can lose another shard
    kAtRisk,       // it can be read, but no longer when another shard is lost
    kUnavailable,  // it cannot be read until disks are back, or damaged shards are repaired
    kNoKey,        // this node cannot open the master key that it is encrypted with
    kLost,         // too few shards are left, whoever comes back
};

// Of a blob of which any `k` shards are enough; `slots`: the best that any node has of each.
Risk risk_of(std::uint32_t k, std::span<const objects::Holding> slots);

// A version of an object; zeros: its null version. Without a key: the end of the bucket.
struct VersionPlace {
    std::string bucket;
    std::string key;
    base::VersionId version;
    bool operator==(const VersionPlace&) const = default;
};

struct VersionRisk {
    VersionPlace place;
    bool is_latest = false;
    std::uint64_t size = 0;
    Risk risk = Risk::kSafe;
    std::uint64_t accepted_ms = 0;    // when the operator accepted all that it has lost; 0: not so
    std::string origin_version = {};  // as in proto::Origin
};

// Some of the versions that are stored: those that are not safe.
struct RiskPage {
    std::vector<VersionRisk> unsafe;
    std::optional<VersionPlace> next;  // to go on behind; nullopt: these were the last ones
};

}  // namespace hamster::reconcile
