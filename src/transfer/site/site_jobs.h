// The leader's jobs for a pairing.
#pragma once

#include "jobs/job.h"
#include "transfer/context.h"

namespace hamster::transfer {

// At a first site: it speaks to the second.
jobs::Spec site_spec(const Context* context);
// In every role: it gives each bucket what the role asks for, such as its link.
jobs::Spec site_upkeep_spec(const Context* context);

}  // namespace hamster::transfer
