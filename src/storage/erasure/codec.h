// Systematic Reed-Solomon over GF(2^8). It works on one stripe, the part of an object that is
// encoded at one time: k data slices and m parity slices, of which any k give back all the others.
// A slot is the position of a slice in its stripe. k = 1 means copies: every slice equals the data.
// The code is described in docs/formats/erasure.md; it never changes, because slices are stored.
//
// Codec and Plan are immutable: any thread, also several at once. They compute at memory speed and
// never wait: 0.02 ms (GFNI) to 0.4 ms (portable) for a stripe of 4+2 with slices of 256 KiB.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <span>
#include <vector>

#include "base/assert.h"
#include "base/result.h"
#include "erasure/combination.h"

namespace hamster::erasure {

// The number of data slices (slots 0 .. k-1) and of parity slices (slots k .. k+m-1) of a stripe.
struct Profile {
    std::uint32_t k = 1;
    std::uint32_t m = 0;
    bool operator==(const Profile&) const = default;
    [[nodiscard]] std::uint32_t width() const { return k + m; }
};

// Whether 1 <= k and k + m <= kMaxSlots. Check every profile that comes from disk or wire with it.
bool is_valid(Profile profile);

// A set of slots.
class Slots {
  public:
    Slots() = default;
    Slots(std::initializer_list<std::uint32_t> slots) {
        for (const std::uint32_t slot : slots) add(slot);
    }
    // Slots 0 .. n-1.
    static Slots first(std::uint32_t n) {
        Slots slots;
        for (std::uint32_t slot = 0; slot < n; ++slot) slots.add(slot);
        return slots;
    }
    // Bit i stands for slot i.
    static Slots from_bits(std::uint32_t bits) {
        Slots slots;
        slots.bits_ = bits;
        return slots;
    }
    [[nodiscard]] std::uint32_t bits() const { return bits_; }

    void add(std::uint32_t slot) {
        HAMSTER_ASSERT(slot < kMaxSlots, slot);
        bits_ |= std::uint32_t{1} << slot;
    }
    void remove(std::uint32_t slot) {
        HAMSTER_ASSERT(slot < kMaxSlots, slot);
        bits_ &= ~(std::uint32_t{1} << slot);
    }
    [[nodiscard]] bool has(std::uint32_t slot) const {
        return slot < kMaxSlots && ((bits_ >> slot) & 1U) != 0;
    }
    [[nodiscard]] std::uint32_t count() const {
        return static_cast<std::uint32_t>(std::popcount(bits_));
    }
    [[nodiscard]] bool empty() const { return bits_ == 0; }
    // In ascending order.
    [[nodiscard]] std::vector<std::uint32_t> list() const;
    bool operator==(const Slots&) const = default;

  private:
    std::uint32_t bits_ = 0;
};

// How the wanted slices of a stripe are made from k others. For any number of stripes; does not
// refer to the codec that made it.
class Plan {
  public:
    // The slots that are read: k of those that were said to be present.
    [[nodiscard]] Slots sources() const { return sources_; }
    [[nodiscard]] Slots wanted() const { return wanted_; }

    // Both spans are indexed by slot and have k+m entries: `slices` is read at sources(), `out` is
    // written at wanted(), other entries may be null. All slices are `length` bytes long.
    void run(std::span<const std::byte* const> slices, std::span<std::byte* const> out,
             std::size_t length) const;

  private:
    friend class Codec;
    Plan(Profile profile, Slots sources, Slots wanted, Combination combination);

    Profile profile_;
    Slots sources_;
    Slots wanted_;
    Combination combination_;
};

class Codec {
  public:
    // The profile must be valid, the kernel supported.
    explicit Codec(Profile profile, Kernel kernel = best_kernel());

    [[nodiscard]] Profile profile() const { return profile_; }
    [[nodiscard]] Kernel kernel() const { return kernel_; }

    // The m parity slices from the k data slices, all `length` bytes long. Nothing may overlap.
    void encode(std::span<const std::byte* const> data, std::span<std::byte* const> parity,
                std::size_t length) const;

    // Plans how to compute the wanted slices, data or parity, from the present ones. No slot can be
    // both. Data slices are preferred as sources, then low slots. Fails with kUnavailable if fewer
    // than k are present.
    [[nodiscard]] Result<Plan> plan(Slots present, Slots wanted) const;

  private:
    Profile profile_;
    Kernel kernel_;
    Matrix generator_;
    Combination parity_;
};

}  // namespace hamster::erasure
