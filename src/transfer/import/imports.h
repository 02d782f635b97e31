// The job `import`: it runs the newest import, from where the metadata says that it stands.
#pragma once

#include "jobs/job.h"
#include "transfer/context.h"

namespace hamster::transfer {

// `context` outlives the job.
jobs::Spec import_spec(const Context* context);

}  // namespace hamster::transfer
