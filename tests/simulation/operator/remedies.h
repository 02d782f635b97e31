// The steps of advice that only a person can take, such as plugging a disk in. `hamster repair`
// takes all the others (repair/engine.h).
#pragma once

#include "base/advice.h"
#include "operator/site.h"

namespace hamster::simulation::racks {

// Whether there is something to do for this step on this machine.
[[nodiscard]] bool can_help(const Site& site, base::Remedy remedy, const Host& host);
// An error says that the step has failed, or that there was nothing to do.
Result<void> carry_out(Site& site, base::Remedy remedy, Host& host);

}  // namespace hamster::simulation::racks
