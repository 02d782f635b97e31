// MD5 (RFC 1321) of several messages at once; included by the file of each instruction set.
// Each step of MD5 needs the result of the one before, so one message leaves most of a core idle.
// Other messages, and other digests, run in these gaps.
#pragma once

#include "crypto/lane_kernel.h"

// A call inside a block would put the state into memory.
#define HAMSTER_LANE_INLINE __attribute__((always_inline)) inline

namespace hamster::crypto {
namespace {

static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__);

// One word of each of 4 or 8 messages. For a single message it is a uint32_t.
using Words4 = uint32_t __attribute__((vector_size(16)));
using Words8 = uint32_t __attribute__((vector_size(32)));

constexpr uint32_t kMd5Sines[64] = {
    0xd76aa478, 0xe8c7b756, 0x242070db, 0xc1bdceee, 0xf57c0faf, 0x4787c62a, 0xa8304613, 0xfd469501,
    0x698098d8, 0x8b44f7af, 0xffff5bb1, 0x895cd7be, 0x6b901122, 0xfd987193, 0xa679438e, 0x49b40821,
    0xf61e2562, 0xc040b340, 0x265e5a51, 0xe9b6c7aa, 0xd62f105d, 0x02441453, 0xd8a1e681, 0xe7d3fbc8,
    0x21e1cde6, 0xc33707d6, 0xf4d50d87, 0x455a14ed, 0xa9e3e905, 0xfcefa3f8, 0x676f02d9, 0x8d2a4c8a,
    0xfffa3942, 0x8771f681, 0x6d9d6122, 0xfde5380c, 0xa4beea44, 0x4bdecfa9, 0xf6bb4b60, 0xbebfbc70,
    0x289b7ec6, 0xeaa127fa, 0xd4ef3085, 0x04881d05, 0xd9d4d039, 0xe6db99e5, 0x1fa27cf8, 0xc4ac5665,
    0xf4292244, 0x432aff97, 0xab9423a7, 0xfc93a039, 0x655b59c3, 0x8f0ccc92, 0xffeff47d, 0x85845dd1,
    0x6fa87e4f, 0xfe2ce6e0, 0xa3014314, 0x4e0811a1, 0xf7537e82, 0xbd3af235, 0x2ad7d2bb, 0xeb86d391};
constexpr int kMd5Rotations[4][4] = {
    {7, 12, 17, 22}, {5, 9, 14, 20}, {4, 11, 16, 23}, {6, 10, 15, 21}};

// The compiler must compute `value` here. Else it reorders the sums, and the chain gets longer.
template <class Word>
HAMSTER_LANE_INLINE void pin(Word& value) {
    if constexpr (sizeof(Word) == 4) {
        asm volatile("" : "+r"(value));
    } else {
#if defined(__x86_64__)
        asm volatile("" : "+x"(value));
#else
        asm volatile("" : "+w"(value));
#endif
    }
}

template <class T>
HAMSTER_LANE_INLINE T load_at(const Lane& lane, size_t offset) {
    T value;
    __builtin_memcpy(&value, static_cast<const char*>(lane.blocks) + offset, sizeof(value));
    return value;
}

// Element by element from `a` and `b` in turns, within each 16 bytes: the first half, the second.
template <class Word>
HAMSTER_LANE_INLINE void interleave(Word a, Word b, Word& first, Word& second) {
    if constexpr (sizeof(Word) == 16) {
        first = __builtin_shufflevector(a, b, 0, 4, 1, 5);
        second = __builtin_shufflevector(a, b, 2, 6, 3, 7);
    } else {
        first = __builtin_shufflevector(a, b, 0, 8, 1, 9, 4, 12, 5, 13);
        second = __builtin_shufflevector(a, b, 2, 10, 3, 11, 6, 14, 7, 15);
    }
}

// The MD5 of as many messages as Word has elements. Spare elements repeat the last message.
template <class Word>
class Md5Of {
  public:
    HAMSTER_LANE_INLINE Md5Of(const Lane* lanes, size_t count) {
        uint32_t values[4][kWidth];
        for (size_t i = 0; i < kWidth; ++i) {
            lanes_[i] = lanes[i < count ? i : count - 1];
            for (size_t w = 0; w < 4; ++w) values[w][i] = lanes_[i].state->md5[w];
        }
        __builtin_memcpy(state_, values, sizeof(state_));
    }

    // Part 0 to 15 of the block at `offset`: four steps.
    HAMSTER_LANE_INLINE void advance(size_t offset, size_t part) {
        if (part == 0) __builtin_memcpy(before_, state_, sizeof(state_));
        if (part < 4) load(offset, 4 * part);
#pragma unroll
        for (size_t i = 0; i < 4; ++i) step(offset, 4 * part + i);
        if (part < 15) return;
#pragma unroll
        for (size_t w = 0; w < 4; ++w) state_[w] += before_[w];
    }

    HAMSTER_LANE_INLINE void store() const {
        uint32_t values[4][kWidth];
        __builtin_memcpy(values, state_, sizeof(values));
        for (size_t i = 0; i < kWidth; ++i) {
            for (size_t w = 0; w < 4; ++w) lanes_[i].state->md5[w] = values[w][i];
        }
    }

  private:
    static constexpr size_t kWidth = sizeof(Word) / 4;

    // Transposes four words of each message, from word `first` on.
    HAMSTER_LANE_INLINE void load(size_t offset, size_t first) {
        if constexpr (kWidth > 1) {
            Word rows[4];
#pragma unroll
            for (size_t i = 0; i < 4; ++i) {
                const auto low = load_at<Words4>(lanes_[i], offset + 4 * first);
                if constexpr (kWidth == 4) {
                    rows[i] = low;
                } else {
                    const auto high = load_at<Words4>(lanes_[i + 4], offset + 4 * first);
                    rows[i] = __builtin_shufflevector(low, high, 0, 1, 2, 3, 4, 5, 6, 7);
                }
            }
            Word mixed[4];
            interleave(rows[0], rows[2], mixed[0], mixed[1]);
            interleave(rows[1], rows[3], mixed[2], mixed[3]);
            interleave(mixed[0], mixed[2], block_[first], block_[first + 1]);
            interleave(mixed[1], mixed[3], block_[first + 2], block_[first + 3]);
        }
    }

    // `b` comes from the step before. So all that does not need it is added first.
    HAMSTER_LANE_INLINE void step(size_t offset, size_t n) {
        const size_t round = n / 16;
        const size_t words[4] = {n, 5 * n + 1, 3 * n + 5, 7 * n};
        const size_t word = words[round] % 16;
        Word& a = state_[(64 - n) % 4];
        const Word b = state_[(65 - n) % 4];
        const Word c = state_[(66 - n) % 4];
        const Word d = state_[(67 - n) % 4];
        if constexpr (kWidth == 1) {
            a += load_at<Word>(lanes_[0], offset + 4 * word) + kMd5Sines[n];
        } else {
            a += block_[word] + kMd5Sines[n];
        }
        if (round == 1) a += c & ~d;  // the two halves of G share no bit, so they can be added
        pin(a);
        if (round == 0) a += d ^ (b & (c ^ d));
        if (round == 1) a += b & d;
        if (round == 2) {
            Word early = c ^ d;
            pin(early);
            a += b ^ early;
        }
        if (round == 3) a += c ^ (b | ~d);
        const int by = kMd5Rotations[round][n % 4];
        a = b + ((a << by) | (a >> (32 - by)));
        pin(a);
    }

    Lane lanes_[kWidth];
    Word state_[4];
    Word before_[4];  // the state at the start of the block
    Word block_[16];  // not for a single message, which is read where it lies
};

// Runs the digests over the same blocks, in turns so short that the processor overlaps them.
template <class... Digests>
HAMSTER_LANE_INLINE void run_together(size_t blocks, Digests... digests) {
    for (size_t offset = 0; offset < 64 * blocks; offset += 64) {
#pragma unroll
        for (size_t part = 0; part < 16; ++part) (digests.advance(offset, part), ...);
    }
    (digests.store(), ...);
}

}  // namespace
}  // namespace hamster::crypto
