// The SIMD inner loops of multi-buffer hashing (lanes.h), which hashes several messages at once,
// one per vector lane. There is one function ("kernel") for each instruction set.
//
// Some of their source files are compiled with flags that the running CPU may not support. They
// must therefore include nothing that could emit an inline function, which the linker might then
// use for other code.
#pragma once

#include <stddef.h>
#include <stdint.h>

namespace hamster::crypto {

// The chaining values of one message (RFC 1321 section 3.3, FIPS 180-4 section 5.3.3).
struct LaneState {
    uint32_t md5[4] = {0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476};
    uint32_t sha256[8] = {0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a,
                          0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};
};

// One message in a call of a kernel, and its next blocks. Any alignment.
struct Lane {
    LaneState* state;
    const void* blocks;
};

// Each advances `count` messages by `blocks` blocks of 64 bytes. `count` is at least 1, and at
// most the number in the name.
void md5_in_4_lanes(const Lane* lanes, size_t count, size_t blocks);  // SSE2 or NEON
#if defined(__x86_64__)
void md5_in_8_lanes(const Lane* lanes, size_t count, size_t blocks);         // AVX2
void md5_sha256_in_4_lanes(const Lane* lanes, size_t count, size_t blocks);  // SSE4.1 and SHA
#endif

}  // namespace hamster::crypto
