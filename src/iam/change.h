// Plans a change from a view and commits it; again, if another change came between. So every rule
// that the plan has checked still holds when it is applied. Any loop.
#pragma once

#include <functional>

#include "iam/fault.h"
#include "meta/group.h"
#include "s3/front/request.h"

namespace hamster::iam {

// Leaves the command empty if there is nothing to change.
using Plan = std::function<Outcome<>(const meta::View& view, proto::Command* command)>;

// The plan runs on `pool`, so it may read all users and keys. Null: on this loop, for a plan that
// reads a few rows. `by` asks for the change, and may give no admin action that it lacks
// (giving.h). Null: the control socket, or the node itself.
runtime::Task<Outcome<>> change(meta::Group* group, runtime::BlockingPool* pool, Plan plan,
                                const s3::Identity* by = nullptr);

}  // namespace hamster::iam
