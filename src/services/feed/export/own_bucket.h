// Writes a file of the audit export into a bucket of this cluster. It takes the same steps as an S3
// PUT, so encryption, default retention and quotas apply as to any object, but no policy is
// evaluated. The object belongs to the bucket's owner, and its record in the change feed has the
// cause EXPORT. Use it on the control loop (the node's one event loop for Raft and background
// work).
#pragma once

#include <optional>
#include <string>

#include "feed/context.h"
#include "s3client/client.h"

namespace hamster::feed {

// These read a bucket's Object Lock configuration and write a file. Both return what the
// corresponding calls of s3client::Client would.
runtime::Task<s3client::Outcome<std::optional<proto::ObjectLock>>> lock_of_own_bucket(
    const Context* context, std::string bucket);
runtime::Task<s3client::Outcome<>> put_into_own_bucket(const Context* context, s3client::Put put);

}  // namespace hamster::feed
