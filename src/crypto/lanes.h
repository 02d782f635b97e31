// MD5 of several messages at once, each in a lane; on some processors SHA-256 in the same pass.
// Four messages take about as long as one and a half. Every kernel gives the values of digest.h,
// however the messages are grouped. Pure; any thread.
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
    std::size_t lanes = 0;
    bool does_sha256 = false;
    // Advances 1 to `lanes` messages by the same number of blocks.
    void (*advance)(const Lane* lanes, std::size_t count, std::size_t blocks) = nullptr;
};

// All that this processor can run.
std::span<const LaneKernel> lane_kernels();
// The fastest one. It may not do SHA-256 although that is wanted.
const LaneKernel& lane_kernel(bool wants_sha256);

// Raw values.
struct LaneDigests {
    std::string md5;
    std::string sha256;  // empty if the kernel does not do it
};

// Of a message of `length` bytes. `state` has all its whole blocks, and `tail` is the rest.
LaneDigests finish_lane(const LaneKernel& kernel, const LaneState& state, base::Bytes tail,
                        std::uint64_t length);

}  // namespace hamster::crypto
