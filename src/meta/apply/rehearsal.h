// Tries commands on a view, with the real apply. What they change stays in memory, and goes with
// this object. So a series of changes can be judged whole before the first one is proposed. One
// thread; not for a loop.
#pragma once

#include <cstdint>
#include <memory>

#include "meta/view/view.h"
#include "proto/commands.pb.h"

namespace hamster::meta {

class Rehearsal {
  public:
    Rehearsal(View start, std::uint64_t stamp_ms);

    // What the cluster would answer. kUnsupported: its level is too low.
    Result<proto::Answer> apply(proto::Command command);
    // Unlike other views, it shows later commands too, and cannot be read backwards.
    [[nodiscard]] View view() const { return View(store_->snapshot()); }

  private:
    std::unique_ptr<kv::Store> store_;
    std::uint64_t stamp_ms_;
};

// The rows of a store that was just founded, at the newest level.
Result<View> view_of_new_store(std::uint64_t stamp_ms);

}  // namespace hamster::meta
