// The S3 handler of DeleteObject (DELETE /bucket/key). It responds with 204 even if the object does
// not exist, except with If-Match: a client that does a compare-and-delete must learn that another
// client was faster.
#pragma once

#include "s3/front/context.h"
#include "s3/ops/access.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> delete_object(Context* context, const VerifiedRequest* request,
                                             RequestBody* body);

// Returns the command for one key; DeleteObjects uses it too. `request` gives the caller, and
// whether governance mode is to be bypassed. Pure.
proto::Command plan_delete(const proto::Bucket& bucket, const std::string& key,
                           const std::optional<base::VersionId>& version,
                           proto::Precondition precondition, const VerifiedRequest& request);
// Commits a command from plan_delete(). A missing object is a success, unless an ETag was named
// (NoSuchKey).
runtime::Task<S3Result<proto::Answer>> perform_delete(Context* context,
                                                      const VerifiedRequest* request,
                                                      proto::Command command);

}  // namespace hamster::s3::ops
