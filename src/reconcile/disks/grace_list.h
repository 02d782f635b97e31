// Remembers since when the shards of one partition have not been needed, in a fixed space however
// many they are. A few are known by name. If there are more, all are known by their sum, as a
// crowd. The crowd lasts while the shards up to its newest one have that sum, so they are the very
// same. Later ones wait for the next crowd. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "shards/store.h"

namespace hamster::reconcile {

class GraceList {
  public:
    // `unneeded`: all of them, in the order of their ids. Others are forgotten.
    void note(std::span<const shards::ShardInfo> unneeded, std::uint64_t now_ms,
              std::size_t most_names);
    // Of one of these: a time from which on it was in every call. Nullopt: it is not remembered.
    [[nodiscard]] std::optional<std::uint64_t> since(const shards::ShardInfo& shard) const;

  private:
    struct Crowd {
        shards::ShardSum sum;
        std::uint64_t newest_ms = 0;  // of ShardInfo::sealed_ms; it only sorts them
        std::uint64_t since_ms = 0;
    };
    using Named = std::pair<shards::ShardId, std::uint64_t>;
    std::vector<Named> named_;
    std::optional<Crowd> crowd_;
};

}  // namespace hamster::reconcile
