// The body of the kernels that look products up: a byte is two nibbles, and one instruction finds
// the products of a whole vector of nibbles in a table of 16 (Plank, Greenan, Miller, "Screaming
// Fast Galois Field Arithmetic Using Intel SIMD Instructions", 2013).
//
// The includer defines, in the anonymous namespace: Vector, with zero(), load(), store(), add(),
// low_nibbles(), high_nibbles(), table() and look_up(); and kUnroll, the number of vectors of each
// slice that are under way at once.
#include <string.h>

#include "erasure/kernel.h"

namespace hamster::erasure {
namespace {

constexpr size_t kVector = sizeof(Vector);
// Outputs that are made in one pass over the inputs.
constexpr size_t kGroup = 4;

template <size_t kOutputs, size_t kVectors>
inline void combine_columns(const Factor* factors, const uint8_t* const* in, size_t inputs,
                            uint8_t* const* out, size_t offset) {
    Vector sums[kOutputs][kVectors];
    for (size_t o = 0; o < kOutputs; ++o) {
        for (size_t v = 0; v < kVectors; ++v) sums[o][v] = zero();
    }
    for (size_t i = 0; i < inputs; ++i) {
        Vector low[kVectors];
        Vector high[kVectors];
        for (size_t v = 0; v < kVectors; ++v) {
            const Vector data = load(in[i] + offset + v * kVector);
            low[v] = low_nibbles(data);
            high[v] = high_nibbles(data);
        }
        for (size_t o = 0; o < kOutputs; ++o) {
            const Factor& factor = factors[o * inputs + i];
            const Vector of_low = table(factor.low);
            const Vector of_high = table(factor.high);
            for (size_t v = 0; v < kVectors; ++v) {
                const Vector product = add(look_up(of_low, low[v]), look_up(of_high, high[v]));
                sums[o][v] = add(sums[o][v], product);
            }
        }
    }
    for (size_t o = 0; o < kOutputs; ++o) {
        for (size_t v = 0; v < kVectors; ++v) store(out[o] + offset + v * kVector, sums[o][v]);
    }
}

// The last bytes, through vectors of our own: nothing outside of the slices is touched.
template <size_t kOutputs>
void combine_tail(const Factor* factors, const uint8_t* const* in, size_t inputs,
                  uint8_t* const* out, size_t offset, size_t rest) {
    uint8_t in_vectors[kMaxSlots][kVector] = {};
    uint8_t out_vectors[kOutputs][kVector];
    const uint8_t* from[kMaxSlots];
    uint8_t* to[kOutputs];
    for (size_t i = 0; i < inputs; ++i) {
        memcpy(in_vectors[i], in[i] + offset, rest);
        from[i] = in_vectors[i];
    }
    for (size_t o = 0; o < kOutputs; ++o) to[o] = out_vectors[o];
    combine_columns<kOutputs, 1>(factors, from, inputs, to, 0);
    for (size_t o = 0; o < kOutputs; ++o) memcpy(out[o] + offset, out_vectors[o], rest);
}

template <size_t kOutputs>
void combine_group(const Factor* factors, const uint8_t* const* in, size_t inputs,
                   uint8_t* const* out, size_t length) {
    size_t offset = 0;
    for (; length - offset >= kUnroll * kVector; offset += kUnroll * kVector) {
        combine_columns<kOutputs, kUnroll>(factors, in, inputs, out, offset);
    }
    for (; length - offset >= kVector; offset += kVector) {
        combine_columns<kOutputs, 1>(factors, in, inputs, out, offset);
    }
    if (offset < length) {
        combine_tail<kOutputs>(factors, in, inputs, out, offset, length - offset);
    }
}

void combine_by_nibbles(const Factor* factors, const uint8_t* const* in, size_t inputs,
                        uint8_t* const* out, size_t outputs, size_t length) {
    using GroupFn = void (*)(const Factor*, const uint8_t* const*, size_t, uint8_t* const*, size_t);
    constexpr GroupFn kGroups[kGroup + 1] = {nullptr, combine_group<1>, combine_group<2>,
                                             combine_group<3>, combine_group<4>};
    for (size_t done = 0; done < outputs; done += kGroup) {
        const size_t group = outputs - done < kGroup ? outputs - done : kGroup;
        kGroups[group](factors + done * inputs, in, inputs, out + done, length);
    }
}

}  // namespace
}  // namespace hamster::erasure
