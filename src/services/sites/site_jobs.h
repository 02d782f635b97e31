// Two background jobs that the Raft leader runs for a site pairing, in which a first site takes the
// writes and a second site is its read-only replica. TransferJobs (node/transfer_jobs.h) registers
// them, and `context` must outlive them. The job that applies replicated settings at the second
// site is in settings_sync_job.h.
#pragma once

#include "jobs/job.h"
#include "transfer/context.h"

namespace hamster::sites {

// The job `site`: at a first site, it exchanges messages with the second site (site_client.h).
jobs::Spec site_spec(const transfer::Context* context);
// The job `site-upkeep`: it gives each bucket what the site's role requires, such as a replication
// link.
jobs::Spec site_upkeep_spec(const transfer::Context* context);

}  // namespace hamster::sites
