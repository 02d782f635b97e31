// The queue of disk writes that the Raft core has issued and the driver has yet to perform. They
// stay in order, and consecutive appends are merged, so that they share one fsync (group commit).
// The queue itself does no I/O.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "raft/core.h"

namespace hamster::raft {

// The parts of one `Output` of the core that must be made durable, in this order.
struct Write {
    std::optional<Vote> vote;
    std::optional<LogIndex> truncate_from;
    std::vector<proto::Entry> append;
    std::uint64_t id = 0;
};

class WriteQueue {
  public:
    void push(Write write) { writes_.push_back(std::move(write)); }
    [[nodiscard]] bool empty() const { return writes_.empty(); }
    // Removes the first write, merged with the following ones that only append.
    Write pop();
    // Entries from this one on are not to be written any more.
    void drop_from(LogIndex index);

  private:
    std::deque<Write> writes_;
};

// Removes the entries from `index` on from a single write.
void drop_entries_from(LogIndex index, Write* write);

}  // namespace hamster::raft
