// XXH3, the fast non-cryptographic hash with which Hamster checksums everything that it stores. It
// detects accidental corruption, but not deliberate tampering. The fastest implementation for the
// CPU is chosen at run time, and all give the same values. Thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <memory>

#include "base/bytes.h"

namespace hamster::base {

std::uint64_t xxh3_64(Bytes bytes, std::uint64_t seed = 0);

struct Hash128 {
    std::uint64_t low = 0;
    std::uint64_t high = 0;
    bool operator==(const Hash128&) const = default;
};
Hash128 xxh3_128(Bytes bytes);
// Hash of a then b, without joining them.
Hash128 xxh3_128(Bytes a, Bytes b);

}  // namespace hamster::base
