// The job of a second site that makes its settings and identities follow what it has heard. It
// needs no first site for that: what the operator accepts is done even when that one is lost.
#pragma once

#include "jobs/job.h"
#include "transfer/context.h"

namespace hamster::transfer {

jobs::Spec follower_spec(const Context* context);

}  // namespace hamster::transfer
