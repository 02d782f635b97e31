// The leader's job `site-settings` at a second site (the read-only replica). It applies the
// settings and identities that the first site has sent (description_sync.h), as far as the rules in
// target_state.h allow. It works only from the stored copy of them, so a change that the operator
// accepts is applied even when the first site is lost. Once the site is no longer a second site,
// the job deletes that copy.
#pragma once

#include "jobs/job.h"
#include "transfer/context.h"

namespace hamster::sites {

jobs::Spec settings_sync_spec(const transfer::Context* context);

}  // namespace hamster::sites
