// Notices that this node runs a new cluster at the address of a member of another one. That happens
// when a member's data directory is not mounted, and somebody runs `init` in the empty folder. With
// the same key pair of root, the node would take writes that the real cluster never sees.
//
// Only a node that is alone stops serving; others raise an alarm. It believes another node only if
// that shows the mark of the same key pair (root_keys.h). Control loop.
#pragma once

#include <functional>
#include <string>

#include "base/ids.h"
#include "rpc/hello.h"
#include "runtime/world.h"

namespace hamster::cluster {

class WrongCluster {
  public:
    using Mark = std::function<std::string(const base::ClusterId&, const base::NodeId&)>;
    // So long after it was sought last it is no longer the wrong one.
    static constexpr runtime::Micros kHolds = std::chrono::minutes(10);

    explicit WrongCluster(Mark mark) : mark_(std::move(mark)) {}

    void hear(const rpc::Hello& hello, runtime::Time now);
    // For people: whom they look for, and what to do. Empty: nobody is sought here.
    [[nodiscard]] std::string notice(runtime::Time now) const;
    // The name of the member that was sought in the last seconds. Empty: none.
    [[nodiscard]] std::string sought(runtime::Time now) const;

  private:
    const Mark mark_;
    std::string name_;  // of the member that is sought
    runtime::Time heard_at_{INT64_MIN / 2};
};

}  // namespace hamster::cluster
