// Tracks which nodes are overloaded, including this one, so that background work can avoid
// burdening them. A node is overloaded while client requests wait in its queues, and then tells all
// others each second. A report expires unless it is repeated, so a node that dies or runs an older
// release throttles nothing. Any event loop may use it, except where a comment says otherwise.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <set>

#include "objects/local_node.h"

namespace hamster::objects {

class Overload {
  public:
    // How long a report of overload holds. Queues come and go within milliseconds.
    static constexpr runtime::Micros kRemembered = std::chrono::seconds(3);

    explicit Overload(LocalNode* node) : node_(node) {}

    // Watches Options::is_overloaded and tells the others, until the node stops. Control loop.
    runtime::Task<void> run();
    // The node has just said, or shown, that it is overloaded.
    void note(const base::NodeId& node);

    [[nodiscard]] bool is_here() const { return is_at(node_->options.self); }
    [[nodiscard]] bool is_at(const base::NodeId& node) const;
    [[nodiscard]] bool is_anywhere() const;

  private:
    runtime::Task<void> tell(base::NodeId node);

    LocalNode* node_;
    mutable std::mutex mutex_;
    std::map<base::NodeId, runtime::Time> until_;  // under the mutex; members only
    std::set<base::NodeId> being_told_;            // control loop
};

}  // namespace hamster::objects
