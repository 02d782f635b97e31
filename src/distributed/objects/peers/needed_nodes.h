// Counts which other nodes the running requests of this node depend on: an upload is streaming to
// them, or a download has no shard to spare without them. A request holds a `Need` for as long as
// that is so. A node that shuts down gracefully waits until no other node needs it
// (graceful_stop.h). It is thread-safe, and holds its mutex only briefly.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "base/ids.h"

namespace hamster::objects {

class NeededNodes {
  public:
    [[nodiscard]] bool has(const base::NodeId& node) const {
        const std::lock_guard lock(mutex_);
        return needs_.contains(node);
    }

  private:
    friend class Need;
    mutable std::mutex mutex_;
    std::map<base::NodeId, std::size_t> needs_;
};

// The nodes are needed for as long as this lives.
class Need {
  public:
    Need(std::shared_ptr<NeededNodes> table, std::vector<base::NodeId> nodes)
        : table_(std::move(table)), nodes_(std::move(nodes)) {
        const std::lock_guard lock(table_->mutex_);
        for (const base::NodeId& node : nodes_) ++table_->needs_[node];
    }
    Need(const Need&) = delete;
    Need& operator=(const Need&) = delete;
    ~Need() {
        const std::lock_guard lock(table_->mutex_);
        for (const base::NodeId& node : nodes_) {
            const auto found = table_->needs_.find(node);
            if (--found->second == 0) table_->needs_.erase(found);
        }
    }

  private:
    std::shared_ptr<NeededNodes> table_;
    std::vector<base::NodeId> nodes_;
};

}  // namespace hamster::objects
