// Stores a body of a second history anew in the current one. Neither layout says where its shards
// are now, so it asks every disk of the cluster, and those that the node no longer uses. The bytes
// are copied as they are stored, which needs no key of a client. Control loop.
#pragma once

#include <vector>

#include "admin/backend.h"
#include "jobs/job.h"

namespace hamster::node {

struct BodySources {
    meta::View rows;                           // of the second history
    const keys::KeyRing* keys = nullptr;       // opens its master keys
    std::vector<shards::Store*> former_disks;  // they outlive the copies
};

// kNotFound: too few shards are left. The caller commits the body, or discards it.
runtime::Task<Result<objects::StoredBody>> copy_body(admin::Backend* node, jobs::Job* job,
                                                     const BodySources* sources,
                                                     base::BlobId named);

// Whether the current history has this blob, and the disks that answer have enough of its shards.
runtime::Task<Result<bool>> is_in_current_history(admin::Backend* node, base::BlobId named);

}  // namespace hamster::node
