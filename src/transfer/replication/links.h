// The chore `replication-links`: it keeps one job `replication` for each link, and wakes that job
// when its rows change. So thousands of idle links cost one scan for each look, and no steps.
#pragma once

#include "jobs/runner.h"
#include "transfer/replication/link_connection.h"

namespace hamster::transfer {

// It adds the jobs to `group`, whose loop is `control`. All three outlive the jobs.
jobs::Spec links_spec(const Context* context, runtime::World* control, jobs::Group* group,
                      LinkConnection::Open open = {});

}  // namespace hamster::transfer
