// Multi-buffer MD5: hashes several independent messages at once, each in one SIMD lane, and on some
// CPUs computes SHA-256 in the same pass. Four messages take about as long as one and a half. The
// S3 server uses it for the digests of concurrent uploads.
//
// There is one implementation ("kernel") per instruction set. All give the same values as digest.h,
// however the messages are grouped. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "crypto/lane_kernel.h"

namespace hamster::crypto {

inline constexpr std::size_t kLaneBlock = 64;  // bytes

struct LaneKernel {
    std::string_view name;
    std::size_t lanes = 0;  // how many messages it hashes at once
    bool does_sha256 = false;
    // Advances 1 to `lanes` messages by the same number of blocks.
    void (*advance)(const Lane* lanes, std::size_t count, std::size_t blocks) = nullptr;
};

// Returns all kernels that this CPU can run.
std::span<const LaneKernel> lane_kernels();
// Returns the fastest kernel. It may lack SHA-256 even if that is wanted.
const LaneKernel& lane_kernel(bool wants_sha256);

// The digests of one message, as raw bytes.
struct LaneDigests {
    std::string md5;
    std::string sha256;  // empty if the kernel does not do it
};

// Finishes the digests of a message of `length` bytes. `state` has absorbed all its whole blocks,
// and `tail` is the remainder.
LaneDigests finish_lane(const LaneKernel& kernel, const LaneState& state, base::Bytes tail,
                        std::uint64_t length);

}  // namespace hamster::crypto
