// The nodes that failed to take a shard a moment ago: they were gone, stuck or stopping, or their
// disk was full, failed or hangs. New bodies avoid them for some seconds if there is a choice;
// reads do not. This node can be one of them. Any thread; the mutex is held for a moment.
#pragma once

#include <algorithm>
#include <map>
#include <mutex>

#include "base/ids.h"
#include "runtime/world.h"

namespace hamster::objects {

class AvoidedNodes {
  public:
    static constexpr runtime::Micros kStuck = std::chrono::seconds(5);
    static constexpr runtime::Micros kFull = std::chrono::seconds(10);
    static constexpr runtime::Micros kFailing = std::chrono::seconds(10);
    static constexpr runtime::Micros kGone = std::chrono::seconds(1);
    // So long a full node gets nothing even if there is no choice. Every node is asked each second,
    // so this one has room again unless it is heard to be full.
    static constexpr runtime::Micros kSurelyFull = std::chrono::seconds(3);
    // A node that stops says so each second.
    static constexpr runtime::Micros kStopping = std::chrono::seconds(5);

    void add_stuck(const base::NodeId& node, runtime::Time now) { add(node, now + kStuck, {}); }
    void add_gone(const base::NodeId& node, runtime::Time now) { add(node, now + kGone, {}); }
    void add_failing(const base::NodeId& node, runtime::Time now) {
        add(node, now + kFailing, {}, now + kFailing);
    }
    void add_full(const base::NodeId& node, runtime::Time now) {
        add(node, now + kFull, now + kSurelyFull);
    }
    // What the node has said last. It counts until it says the opposite.
    void set_hangs(const base::NodeId& node, bool hangs) {
        const std::lock_guard lock(mutex_);
        nodes_[node].hangs = hangs;
    }
    void set_stops(const base::NodeId& node, bool stops, runtime::Time now) {
        const std::lock_guard lock(mutex_);
        nodes_[node].stops_until = stops ? now + kStopping : runtime::Time{};
    }
    [[nodiscard]] bool stops(const base::NodeId& node, runtime::Time now) const {
        return now < find(node).stops_until;
    }
    [[nodiscard]] bool has(const base::NodeId& node, runtime::Time now) const {
        const Avoided it = find(node);
        return it.hangs || now < it.until || now < it.stops_until;
    }
    [[nodiscard]] bool hangs(const base::NodeId& node) const { return find(node).hangs; }
    [[nodiscard]] bool is_full(const base::NodeId& node, runtime::Time now) const {
        return now < find(node).full_until;
    }
    // Its disk has failed to store something.
    [[nodiscard]] bool is_failing(const base::NodeId& node, runtime::Time now) const {
        return now < find(node).failing_until;
    }

  private:
    struct Avoided {
        runtime::Time until{};
        runtime::Time full_until{};
        runtime::Time failing_until{};
        runtime::Time stops_until{};
        bool hangs = false;
    };
    // What lasts longer counts.
    void add(const base::NodeId& node, runtime::Time until, runtime::Time full_until,
             runtime::Time failing_until = {}) {
        const std::lock_guard lock(mutex_);
        Avoided& it = nodes_[node];
        it.until = std::max(it.until, until);
        it.full_until = std::max(it.full_until, full_until);
        it.failing_until = std::max(it.failing_until, failing_until);
    }
    [[nodiscard]] Avoided find(const base::NodeId& node) const {
        const std::lock_guard lock(mutex_);
        const auto found = nodes_.find(node);
        return found == nodes_.end() ? Avoided{} : found->second;
    }

    mutable std::mutex mutex_;
    std::map<base::NodeId, Avoided> nodes_;  // of members, so not many
};

}  // namespace hamster::objects
