// What a BodySource may be besides: one that fails rather than give more or fewer bytes than it has
// announced. Its last slice is then known before its end is read, so a long body becomes durable
// while its last digests are computed. If these are wrong, its shards are removed.
#pragma once

#include <cstdint>

namespace hamster::objects {

// The digests of shorter bodies wait for company until their end is read.
inline constexpr std::uint64_t kLeastBytesToSealEarly = 4ULL << 20;

class FixedLength {
  public:
    virtual ~FixedLength() = default;
    // May turn false while the source is read, but not after it has given so many bytes.
    [[nodiscard]] virtual bool is_fixed_to(std::uint64_t bytes) const = 0;
};

}  // namespace hamster::objects
