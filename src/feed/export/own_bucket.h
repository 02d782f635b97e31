// Writes a file of the audit export into a bucket of this cluster, by the same steps as a PUT: so
// encryption, default retention and quotas act as for any object. No policy is asked. The object
// belongs to the owner of the bucket, and its record has the cause EXPORT. Control loop.
#pragma once

#include <optional>
#include <string>

#include "feed/context.h"
#include "s3client/client.h"

namespace hamster::feed {

// Both answer as the same calls of s3client::Client.
runtime::Task<s3client::Outcome<std::optional<proto::ObjectLock>>> lock_of_own_bucket(
    const Context* context, std::string bucket);
runtime::Task<s3client::Outcome<>> put_into_own_bucket(const Context* context, s3client::Put put);

}  // namespace hamster::feed
