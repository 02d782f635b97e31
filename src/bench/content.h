// What the objects of the load generator consist of. No body repeats a block of itself or of
// another one, so a store gains nothing by finding equal blocks, or by compression.
//
// A body begins with its seed. The rest follows from the seed and the number of the object, so a
// later run can verify it. Pure; any thread.
#pragma once

#include <cstdint>
#include <string>

#include "base/bytes.h"

namespace hamster::bench {

class Content {
  public:
    // Of an object with `size` bytes.
    Content(std::uint64_t size, std::uint64_t object, std::uint64_t seed);

    void fill(std::uint64_t offset, base::MutableBytes out) const;
    [[nodiscard]] std::string sha256() const;  // hex
    // For a body that is read from its beginning on. It gives the seed, which must be 0 before.
    // A body that a release before 0.18.0 has written matches too.
    [[nodiscard]] bool matches(std::uint64_t offset, base::Bytes read);

  private:
    [[nodiscard]] bool matches_seeded(std::uint64_t offset, base::Bytes read);
    [[nodiscard]] bool matches_older(std::uint64_t offset, base::Bytes read) const;
    [[nodiscard]] std::uint64_t seed_bytes() const;
    void fill_block(std::uint64_t block, std::byte* out) const;

    std::uint64_t size_;
    std::uint64_t object_;
    std::uint64_t seed_;
    bool may_be_seeded_ = true;  // by all that was read so far
    bool may_be_older_ = true;
};

}  // namespace hamster::bench
