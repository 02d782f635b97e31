// DeleteObject (DELETE /bucket/key). It answers 204 also if the object does not exist, except with
// If-Match: a client that compares and deletes must learn that another client was faster.
#pragma once

#include "s3/front/context.h"
#include "s3/ops/access.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> delete_object(Context* context, const VerifiedRequest* request,
                                             RequestBody* body);

// The command for one key; also of DeleteObjects. `request` says who asks, and whether it is to get
// past governance mode. Pure.
proto::Command plan_delete(const proto::Bucket& bucket, const std::string& key,
                           const std::optional<base::VersionId>& version,
                           proto::Precondition precondition, const VerifiedRequest& request);
// Commits it. Nothing to delete is a success, unless an ETag was named (NoSuchKey).
runtime::Task<S3Result<proto::Answer>> perform_delete(Context* context,
                                                      const VerifiedRequest* request,
                                                      proto::Command command);

}  // namespace hamster::s3::ops
