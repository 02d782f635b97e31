// Tells when readers that go through segments roughly in order are served better by reading a whole
// stretch: after as many reads in it as take the same time. So few, scattered reads stay small.
// Any loop.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <mutex>

#include "runtime/framed_read.h"

namespace hamster::shards {

class Sweep {
  public:
    static constexpr std::uint64_t kStretchBytes = 4 << 20;
    static constexpr std::uint32_t kDenseReads = 4;

    // What to read ahead; mostly nothing. It includes the next stretch, whose first reads then need
    // no seek.
    runtime::FileRange note_read(std::uint32_t segment, std::uint64_t offset) {
        const std::uint64_t begin = offset / kStretchBytes * kStretchBytes;
        const std::lock_guard lock(mutex_);
        const auto known = std::ranges::find_if(recent_, [&](const Stretch& one) {
            return one.segment == segment && one.begin == begin;
        });
        if (known == recent_.end()) {
            recent_[noted_++ % recent_.size()] = {segment, begin, 1};
        } else if (++known->reads == kDenseReads) {
            return {begin, 2 * kStretchBytes};
        }
        return {};
    }

  private:
    struct Stretch {
        std::uint32_t segment = 0;
        std::uint64_t begin = 0;
        std::uint32_t reads = 0;
    };
    std::mutex mutex_;
    std::array<Stretch, 16> recent_;
    std::size_t noted_ = 0;
};

}  // namespace hamster::shards
