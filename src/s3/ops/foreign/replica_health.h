// Tells a sender whether clients here can read its replicas, and who can. Takes lost bytes back
// from it. docs/formats/replicas.md. The caller has authorized the keys; all pointers outlive the
// calls.
#pragma once

#include "proto/replica.pb.h"
#include "s3/ops/access.h"

namespace hamster::s3::ops {

// Adds that to the answer.
runtime::Task<Result<void>> add_replica_health(const BucketAccess* access,
                                               const proto::ReplicaQuery* query,
                                               proto::ReplicaPage* page);
// The step PUT_BACK.
runtime::Task<S3Result<proto::ReplicaAnswer>> put_replica_back(const BucketAccess* access,
                                                               const proto::ReplicaRequest* asked,
                                                               RequestBody* body);

}  // namespace hamster::s3::ops
