// The newest entries of the log, in memory, for apply and for followers that keep up. They have no
// gaps and end with the core's last entry. An entry that is not applied yet is always here.
#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "raft/core.h"

namespace hamster::raft {

// What an entry takes in memory and in a message, about.
inline std::uint64_t cost_of(const proto::Entry& entry) {
    return entry.payload().size() + sizeof(proto::Entry);
}

class EntryCache {
  public:
    // Applied entries go while all of them cost more than `most_bytes`.
    explicit EntryCache(std::uint64_t most_bytes) : most_bytes_(most_bytes) {}

    void append(const std::vector<proto::Entry>& entries);
    // The log has given these entries their chains; what is applied has them.
    void note_chains(const std::vector<proto::Entry>& written);
    void drop_from(LogIndex index);
    void trim(LogIndex applied);
    void clear();

    [[nodiscard]] bool has(LogIndex index) const;
    [[nodiscard]] const proto::Entry& at(LogIndex index) const;
    [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

  private:
    const std::uint64_t most_bytes_;
    std::deque<proto::Entry> entries_;
    std::uint64_t bytes_ = 0;
};

}  // namespace hamster::raft
