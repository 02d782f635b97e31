#include "objects.h"

#include <bit>
#include <numeric>

#include "base/assert.h"
#include "base/hash.h"

namespace hamster::large_store {

std::string key_of(std::uint64_t position) { return fmt::format("o/{:010}", position); }

std::uint64_t scrambled(std::uint64_t number) {
    return base::xxh3_64(std::as_bytes(std::span(&number, 1)));
}

// Steps of the golden ratio put neighbours far from each other.
Objects::Objects(std::uint64_t count, std::uint64_t last_ms)
    : count_(count), last_ms_(last_ms), to_rank_(count * 618'033'989 / 1'000'000'000) {
    HAMSTER_ASSERT(count > 1 && count <= kMostObjects, count);
    while (std::gcd(to_rank_, count) != 1) ++to_rank_;
    for (std::uint64_t rank = 0; rank != 1; ++to_number_) {
        rank += to_rank_;
        if (rank >= count) rank -= count;
    }
}

// Each rank has its own range of ids, and a random one of these.
base::BlobId Objects::blob(std::uint64_t number) const {
    const std::uint64_t range = UINT64_MAX / count_;
    const std::uint64_t rank = number * to_rank_ % count_;
    base::BlobId id;
    base::store_le64(id.raw.data(), std::byteswap(rank * range + scrambled(number) % range));
    base::store_le64(id.raw.data() + 8, scrambled(~number));
    return id;
}

std::uint64_t Objects::stamp_ms(std::uint64_t number) const {
    constexpr std::uint64_t kPutsPerMs = 8;
    return last_ms_ - (count_ - number) / kPutsPerMs;
}

}  // namespace hamster::large_store
