// The rules for a bucket's expected write: the longest time that it may go without a new object
// before that is an alarm (docs/formats/commands.md#last-and-expected-write). Pure.
#pragma once

#include <cstdint>
#include <string>

#include "base/ids.h"
#include "meta/schema/keyspace.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// Long enough for a yearly archive.
inline constexpr std::uint64_t kLongestExpectedWriteS = 366ULL * 24 * 3600;

inline bool is_valid(const proto::ExpectedWrite& expected) {
    return expected.every_s() >= 1 && expected.every_s() <= kLongestExpectedWriteS;
}

// Each bucket that expects a write has an empty row under this prefix. The alarm is evaluated every
// few seconds, and must not read the rows of all the other buckets.
inline std::string expected_write_rows() { return system_row("expected-write/"); }
inline std::string expected_write_row(const base::BucketId& bucket) {
    return expected_write_rows().append(bucket.view());
}

}  // namespace hamster::meta
