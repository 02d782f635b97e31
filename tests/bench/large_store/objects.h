// The objects that are added to a store. All about one follows from its number, so they can be
// walked in the order of their keys or of their blobs, without memory and without sorting. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "base/ids.h"

namespace hamster::large_store {

// The first objects, which a node has stored. The others are made in their image.
inline constexpr std::uint64_t kModels = 2;
inline constexpr std::uint64_t kMostObjects = UINT32_MAX;  // the product of two numbers must fit

// As key_of() in large_store.py. The models are counted.
std::string key_of(std::uint64_t position);

// Numbers begin at 0, behind the models. A rank is a place in the order of the blobs' ids.
class Objects {
  public:
    // `last_ms`: when the last one was written.
    Objects(std::uint64_t count, std::uint64_t last_ms);

    [[nodiscard]] std::uint64_t count() const { return count_; }
    [[nodiscard]] std::uint64_t number_at(std::uint64_t rank) const {
        return rank * to_number_ % count_;
    }
    [[nodiscard]] base::BlobId blob(std::uint64_t number) const;
    [[nodiscard]] std::uint64_t stamp_ms(std::uint64_t number) const;

  private:
    std::uint64_t count_;
    std::uint64_t last_ms_;
    std::uint64_t to_rank_;  // these two are inverse, modulo count_
    std::uint64_t to_number_ = 0;
};

// Looks random.
std::uint64_t scrambled(std::uint64_t number);

}  // namespace hamster::large_store
