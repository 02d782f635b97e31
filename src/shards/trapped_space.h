// Finds large segments whose holes have freed nothing: btrfs frees a range that was allocated at
// once only as a whole. Older releases made such segments, and so does a copy from another kind of
// file system. Compaction moves their shards into sparse segments. Control loop; one call at a
// time.
#pragma once

#include <cstdint>

#include "shards/core.h"

namespace hamster::shards {

class TrappedSpace {
  public:
    explicit TrappedSpace(Core* core) : core_(core) {}

    // The segment to rewrite now; nullptr: none.
    runtime::Task<SegmentRef> choose();

  private:
    [[nodiscard]] SegmentRef best_candidate() const;
    runtime::Task<void> read_headers();

    Core* core_;
    // Snapshots keep what a rewrite frees, and rewriting all would fill the disk. So the next one
    // waits until more is free than before the last, or until this time.
    std::uint64_t free_before_ = 0;
    runtime::Time waits_until_{INT64_MIN};
};

}  // namespace hamster::shards
