// Keeps a user or role that is replicated from the first site from inheriting access at the second
// site. Bucket policies and trust policies name principals by name, so they may still grant
// something to an earlier, different holder of the same name. Those grants are removed before the
// new identity is created (docs/adr/0107). No I/O.
#pragma once

#include <vector>

#include "sites/description_steps.h"
#include "sites/target_state.h"

namespace hamster::sites {

// Removes such grants from the target state, and returns the steps that revoke them, which must run
// before all others. Each step belongs to the item of the new identity, which is therefore not
// created if the step fails.
std::vector<DescriptionStep> stale_grant_steps(TargetState* target);

}  // namespace hamster::sites
