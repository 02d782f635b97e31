// What each member, this node too, has said last about its disk. That it is degraded counts until
// it says the opposite. Any thread. While no disk is degraded, the questions of reads and writes
// take no lock.
#pragma once

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <vector>

#include "base/ids.h"
#include "disks/vitals.h"
#include "runtime/world.h"

namespace hamster::objects {

class KnownDisks {
  public:
    // Every node is asked each second. Older times say nothing about the present.
    static constexpr runtime::Micros kFresh = std::chrono::seconds(5);

    void hear(const base::NodeId& node, const disks::Vitals& vitals, runtime::Time now) {
        const std::lock_guard lock(mutex_);
        Heard& heard = nodes_[node];
        degraded_ += int{vitals.is_degraded} - int{heard.vitals.is_degraded};
        heard = {vitals, now};
    }
    // Forgets the nodes that have left.
    void keep_only(const base::NodeId& self, const std::vector<base::NodeId>& others) {
        const std::lock_guard lock(mutex_);
        std::erase_if(nodes_, [&](const auto& entry) {
            const bool has_left =
                entry.first != self && std::ranges::count(others, entry.first) == 0;
            if (has_left && entry.second.vitals.is_degraded) --degraded_;
            return has_left;
        });
    }

    [[nodiscard]] bool has_degraded() const {
        return degraded_.load(std::memory_order_relaxed) > 0;
    }
    [[nodiscard]] disks::Vitals of(const base::NodeId& node) const {
        const std::lock_guard lock(mutex_);
        const auto found = nodes_.find(node);
        return found == nodes_.end() ? disks::Vitals{} : found->second.vitals;
    }
    [[nodiscard]] std::vector<disks::Vitals> fresh_but(const base::NodeId& self,
                                                       runtime::Time now) const {
        const std::lock_guard lock(mutex_);
        std::vector<disks::Vitals> fresh;
        for (const auto& [node, heard] : nodes_) {
            if (node != self && now - heard.at <= kFresh) fresh.push_back(heard.vitals);
        }
        return fresh;
    }

  private:
    struct Heard {
        disks::Vitals vitals;
        runtime::Time at;
    };

    mutable std::mutex mutex_;
    std::map<base::NodeId, Heard> nodes_;
    std::atomic<int> degraded_{0};  // how many of them
};

}  // namespace hamster::objects
