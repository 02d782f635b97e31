// Finds members that run twice, because somebody has started a copy of a data directory. Every
// process has an id of its own. After a restart the old id is never heard again; with two
// processes, both ids are heard again and again.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/ids.h"
#include "runtime/world.h"

namespace hamster::cluster {

using base::NodeId;

class DuplicateNodes {
  public:
    static constexpr std::size_t kIdBytes = 16;  // of a process

    // The node said something as this process. Ids of another length are ignored: older releases
    // send none.
    void hear(const NodeId& node, const std::string& process, runtime::Time now);
    [[nodiscard]] std::vector<NodeId> found(runtime::Time now) const;

  private:
    struct Heard {
        std::string latest;
        std::vector<std::string> earlier;  // at most kMostEarlier
        int returns = 0;                   // how often one of them was heard again
        runtime::Time returned_at{};
    };
    std::map<NodeId, Heard> heard_;
};

}  // namespace hamster::cluster
