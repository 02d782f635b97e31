// CRCs by folding with carry-less multiplication, after Gopal et al., "Fast CRC Computation for
// Generic Polynomials Using PCLMULQDQ Instruction" (Intel, 2009). Four 16-byte lanes hide the
// latency of the multiplication. The paper ends with a Barrett reduction; here the last 16 bytes
// simply go through the table (or the CRC instruction, if there is one), which costs a few
// nanoseconds.
#include "crypto/crc_table.h"

// Only functions with one of these marks may hold the optional instructions.
#if defined(__x86_64__)
#include <immintrin.h>
#define HAMSTER_CRC_TARGET __attribute__((target("sse4.2")))
#define HAMSTER_FOLD_TARGET __attribute__((target("pclmul,sse4.2")))
#define HAMSTER_WIDE_TARGET __attribute__((target("vpclmulqdq,avx2,pclmul,sse4.2")))
#elif defined(__aarch64__)
#include <arm_acle.h>
#include <arm_neon.h>
#include <sys/auxv.h>
#define HAMSTER_CRC_TARGET __attribute__((target("crc")))
#define HAMSTER_FOLD_TARGET __attribute__((target("aes,crc")))
#else
#error "Hamster runs on x86-64 and arm64"
#endif

namespace hamster::crypto {
namespace {

// 16 bytes in a vector register, the first 8 in element 0.
using FoldLane = std::uint64_t __attribute__((vector_size(16)));

template <class T>
inline T load_unaligned(const std::byte* p) {
    T value;
    std::memcpy(&value, p, sizeof(value));
    return value;
}

#if defined(__x86_64__)

// The carry-less product of the first halves, plus that of the second halves.
HAMSTER_FOLD_TARGET inline FoldLane multiply_halves(FoldLane a, FoldLane b) {
    const auto x = reinterpret_cast<__m128i>(a);
    const auto y = reinterpret_cast<__m128i>(b);
    return reinterpret_cast<FoldLane>(_mm_clmulepi64_si128(x, y, 0x00) ^
                                      _mm_clmulepi64_si128(x, y, 0x11));
}

// SSE4.2 has an instruction for CRC32C only.
std::uint32_t advance_crc32(std::uint32_t state, const std::byte* p, std::size_t size) {
    return Crc32Table::advance(state, p, size);
}

HAMSTER_CRC_TARGET std::uint32_t advance_crc32c(std::uint32_t state, const std::byte* p,
                                                std::size_t size) {
    std::uint64_t wide = state;
    for (; size >= 8; size -= 8, p += 8)
        wide = _mm_crc32_u64(wide, load_unaligned<std::uint64_t>(p));
    state = static_cast<std::uint32_t>(wide);
    for (; size > 0; --size, ++p) state = _mm_crc32_u8(state, std::to_integer<std::uint8_t>(*p));
    return state;
}

#else

// The carry-less product of the first halves, plus that of the second halves.
HAMSTER_FOLD_TARGET inline FoldLane multiply_halves(FoldLane a, FoldLane b) {
    const auto x = reinterpret_cast<poly64x2_t>(a);
    const auto y = reinterpret_cast<poly64x2_t>(b);
    const uint64x2_t first = vreinterpretq_u64_p128(vmull_p64(x[0], y[0]));
    const uint64x2_t second = vreinterpretq_u64_p128(vmull_high_p64(x, y));
    return reinterpret_cast<FoldLane>(veorq_u64(first, second));
}

HAMSTER_CRC_TARGET std::uint32_t advance_crc32(std::uint32_t state, const std::byte* p,
                                               std::size_t size) {
    for (; size >= 8; size -= 8, p += 8) state = __crc32d(state, load_unaligned<std::uint64_t>(p));
    for (; size > 0; --size, ++p) state = __crc32b(state, std::to_integer<std::uint8_t>(*p));
    return state;
}

HAMSTER_CRC_TARGET std::uint32_t advance_crc32c(std::uint32_t state, const std::byte* p,
                                                std::size_t size) {
    for (; size >= 8; size -= 8, p += 8) state = __crc32cd(state, load_unaligned<std::uint64_t>(p));
    for (; size > 0; --size, ++p) state = __crc32cb(state, std::to_integer<std::uint8_t>(*p));
    return state;
}

#endif

// Below this many bytes setting up the lanes does not pay.
constexpr std::size_t kMinFold = 64;
constexpr unsigned kLanes = 4;

// The two multipliers that move a 128-bit lane `bits` further: one for its first 8 bytes, which
// stand 64 bits higher, one for the rest. The product of two reflected 64-bit values is one bit
// short of 128, which multiplies by x; hence the - 1.
template <class T, T kPoly>
struct FoldBy {
    static consteval std::uint64_t constant(unsigned power) {
        return static_cast<std::uint64_t>(x_to_the<T>(power, kPoly)) << (64 - kWidth<T>);
    }
    static consteval std::uint64_t first(unsigned bits) { return constant(bits + 64 - 1); }
    static consteval std::uint64_t rest(unsigned bits) { return constant(bits - 1); }
};

// lane moved by the distance of `multipliers`, plus the data it meets there.
HAMSTER_FOLD_TARGET inline FoldLane fold(FoldLane lane, FoldLane multipliers, FoldLane data) {
    return multiply_halves(lane, multipliers) ^ data;
}

template <class T, T kPoly, Advance<T> kAdvance>
HAMSTER_FOLD_TARGET T fold_all(T state, const std::byte* p, std::size_t size) {
    if (size < kMinFold) return kAdvance(state, p, size);
    using By = FoldBy<T, kPoly>;
    const FoldLane by_four = {By::first(kLanes * 128), By::rest(kLanes * 128)};
    const FoldLane by_one = {By::first(128), By::rest(128)};

    // The state adds to the first bytes of the message.
    FoldLane lane[kLanes];
    for (unsigned i = 0; i < kLanes; ++i) lane[i] = load_unaligned<FoldLane>(p + 16 * i);
    lane[0] ^= FoldLane{state, 0};
    p += kMinFold;
    size -= kMinFold;
    for (; size >= kMinFold; size -= kMinFold, p += kMinFold) {
        for (unsigned i = 0; i < kLanes; ++i)
            lane[i] = fold(lane[i], by_four, load_unaligned<FoldLane>(p + 16 * i));
    }
    FoldLane sum = lane[0];
    for (unsigned i = 1; i < kLanes; ++i) sum = fold(sum, by_one, lane[i]);
    for (; size >= 16; size -= 16, p += 16) sum = fold(sum, by_one, load_unaligned<FoldLane>(p));

    std::byte last[sizeof(sum)];
    std::memcpy(last, &sum, sizeof(last));
    return kAdvance(kAdvance(0, last, sizeof(last)), p, size);
}

#if defined(__x86_64__)

// Two lanes in each register. What is left in the registers has the same CRC as all that went in.
template <class T, T kPoly, Advance<T> kAdvance>
HAMSTER_WIDE_TARGET T fold_wide(T state, const std::byte* p, std::size_t size) {
    using Pair = std::uint64_t __attribute__((vector_size(32)));
    constexpr unsigned kPairs = 8;
    constexpr unsigned kStep = kPairs * sizeof(Pair);
    constexpr auto kNarrow = fold_all<T, kPoly, kAdvance>;
    if (size < 2UL * kStep) return kNarrow(state, p, size);
    constexpr std::uint64_t kFirst = FoldBy<T, kPoly>::first(8 * kStep);
    constexpr std::uint64_t kRest = FoldBy<T, kPoly>::rest(8 * kStep);
    const auto by = reinterpret_cast<__m256i>(Pair{kFirst, kRest, kFirst, kRest});

    __m256i pairs[kPairs];
    std::memcpy(pairs, p, kStep);
    pairs[0] ^= reinterpret_cast<__m256i>(Pair{state, 0, 0, 0});
    for (p += kStep, size -= kStep; size >= kStep; p += kStep, size -= kStep) {
#pragma unroll
        for (unsigned i = 0; i < kPairs; ++i) {
            pairs[i] = _mm256_clmulepi64_epi128(pairs[i], by, 0x00) ^
                       _mm256_clmulepi64_epi128(pairs[i], by, 0x11) ^
                       _mm256_loadu_si256(reinterpret_cast<const __m256i_u*>(p) + i);
        }
    }
    std::byte left[kStep];
    std::memcpy(left, pairs, kStep);
    return kNarrow(kNarrow(0, left, kStep), p, size);
}

constexpr CrcKernel kCrcByWideFolding = {
    "wide folding", fold_wide<std::uint32_t, kCrc32Poly, advance_crc32>,
    fold_wide<std::uint32_t, kCrc32cPoly, advance_crc32c>,
    fold_wide<std::uint64_t, kCrc64NvmePoly, Crc64NvmeTable::advance>};

#endif

constexpr CrcKernel kCrcByTables = {"tables", Crc32Table::advance, Crc32cTable::advance,
                                    Crc64NvmeTable::advance};
constexpr CrcKernel kCrcByInstructions = {"instructions", advance_crc32, advance_crc32c,
                                          Crc64NvmeTable::advance};
constexpr CrcKernel kCrcByFolding = {
    "folding", fold_all<std::uint32_t, kCrc32Poly, advance_crc32>,
    fold_all<std::uint32_t, kCrc32cPoly, advance_crc32c>,
    fold_all<std::uint64_t, kCrc64NvmePoly, Crc64NvmeTable::advance>};

}  // namespace

CrcInstructions crc_instructions() {
#if defined(__x86_64__)
    return {.crc = __builtin_cpu_supports("sse4.2") != 0,
            .carry_less = __builtin_cpu_supports("pclmul") != 0,
            .wide = __builtin_cpu_supports("vpclmulqdq") && __builtin_cpu_supports("avx2")};
#else
    const std::uint64_t has = ::getauxval(AT_HWCAP);
    return {.crc = (has & HWCAP_CRC32) != 0, .carry_less = (has & HWCAP_PMULL) != 0};
#endif
}

const CrcKernel& crc_kernel(CrcInstructions has) {
    if (!has.crc) return kCrcByTables;
#if defined(__x86_64__)
    if (has.carry_less && has.wide) return kCrcByWideFolding;
#endif
    return has.carry_less ? kCrcByFolding : kCrcByInstructions;
}

}  // namespace hamster::crypto
