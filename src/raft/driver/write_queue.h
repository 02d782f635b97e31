// What the core wants on the disk, in its order. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "raft/core.h"

namespace hamster::raft {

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
    // The first write. Those behind it go along, as far as they only append: one sync for all.
    Write pop();
    // Entries from this one on are not to be written any more.
    void drop_from(LogIndex index);

  private:
    std::deque<Write> writes_;
};

// The same for one write.
void drop_entries_from(LogIndex index, Write* write);

}  // namespace hamster::raft
