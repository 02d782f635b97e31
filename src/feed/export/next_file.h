// Cuts the feed, and the stream of a node, into signed files. Within a file each record follows the
// one before it. Whatever lies between two files of the feed is declared in the head of the later
// one. It reads many rows and computes: for the pool.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "feed/export/audit_file.h"
#include "meta/view/view.h"

namespace hamster::feed {

// With the records behind `done_to`. nullopt: there are none.
Result<std::optional<SignedFile>> next_feed_file(const meta::View& view,
                                                 const base::ClusterId& cluster,
                                                 std::uint64_t done_to,
                                                 const crypto::SigningKey& key);

// One run of a node's stream: a chain of its own, from sequence 1. A record keeps its sequence from
// add() on, so files that are tried again never disagree.
class StreamRun {
  public:
    StreamRun(const base::ClusterId& cluster, std::string node, std::string run);

    // Regular ones.
    void add(std::vector<proto::FeedRecord> records);
    [[nodiscard]] std::size_t waiting() const { return records_.size(); }
    // Only while some wait.
    [[nodiscard]] SignedFile next_file(const crypto::SigningKey& key) const;
    void note_written(const SignedFile& file);

  private:
    FileHead head_;
    std::uint64_t numbered_ = 0;
    std::deque<proto::FeedRecord> records_;
};

}  // namespace hamster::feed
