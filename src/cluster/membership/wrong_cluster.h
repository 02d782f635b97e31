// Whether this node stands where the members of another cluster look for one of theirs. It happens
// when the data directory of a member is not mounted, or empty, and somebody makes a new cluster in
// it: with the same key pair of root, it would take writes that nobody else ever sees.
//
// Only a node alone is in doubt. What strangers say is believed when they show the mark of the key
// pair (root_keys.h). Control loop.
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

  private:
    const Mark mark_;
    std::string name_;  // of the member that is sought
    runtime::Time heard_at_{INT64_MIN / 2};
};

}  // namespace hamster::cluster
