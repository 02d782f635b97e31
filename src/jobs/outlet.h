// The one gate for all that a store sends to other places: replicas, messages to a second site,
// events, audit files and the requests of imports. It is shut in a copy of a data directory
// (docs/adr/0069). Once open, it stays so until the node stops. Any loop.
#pragma once

#include <atomic>

#include "base/result.h"
#include "jobs/job.h"

namespace hamster::jobs {

class Outlet {
  public:
    void open() { is_open_ = true; }
    [[nodiscard]] bool is_open() const { return is_open_; }

  private:
    std::atomic<bool> is_open_ = false;
};

// Parts that run without a node have none.
inline bool is_shut(const Outlet* outlet) { return outlet != nullptr && !outlet->is_open(); }

// What a step answers that has something to send.
inline Next waits_for_outlet() { return Next::waits_for("`hamster confirm-move`"); }

// For whoever makes a client.
inline Result<void> pass_outlet(const Outlet* outlet) {
    if (!is_shut(outlet)) return {};
    return fail(Code::kPrecondition,
                "this store runs from a copy of its data directory, and sends nothing out. If it "
                "takes the place of the original, run `hamster confirm-move`");
}

}  // namespace hamster::jobs
