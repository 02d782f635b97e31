// The ranges of small segments that a start could not read, and that may hold records which the
// index does not know. The error may pass, so nothing is given up: they are noted in the index and
// read again by each start. Until then their files stay, and so does all in the large segments that
// a seal in them could name. Control loop, during recovery.
#pragma once

#include <cstdint>
#include <vector>

#include "shards/core.h"

namespace hamster::shards {

struct UnreadRange {
    std::uint32_t segment = 0;
    std::uint32_t from = 0;  // == to: it is the segment's epoch that is in doubt
    std::uint32_t to = 0;
    std::uint64_t epoch = 0;
    std::uint32_t next_segment = 0;  // its seals name only segments with lower ids
};

class Unread {
  public:
    explicit Unread(Core* core) : core_(core) {}

    // Begins anew with what the index has. kCorrupt.
    Result<void> load();
    [[nodiscard]] const std::vector<UnreadRange>& earlier() const { return earlier_; }
    // Before the index learns of anything behind the range.
    Result<void> note(const Segment& segment, std::uint64_t from, std::uint64_t to);
    // After all replays. Forgets the earlier ranges, pins the segments that those of this start
    // keep, and unseals those that are kept no longer.
    Result<void> conclude();
    // Of this start, or of the one before.
    [[nodiscard]] bool has_any() const { return !earlier_.empty() || !found_.empty(); }

  private:
    Core* core_;
    std::vector<UnreadRange> earlier_;
    std::vector<UnreadRange> found_;
};

}  // namespace hamster::shards
