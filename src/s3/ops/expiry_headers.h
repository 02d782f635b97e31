// The reply headers x-amz-expiration and x-amz-abort-date. They say when the lifecycle rules of the
// bucket will delete an object or abort an upload.
#pragma once

#include <string>
#include <string_view>

#include "proto/records.pb.h"
#include "s3/ops/access.h"
#include "s3/wire/reply.h"

namespace hamster::s3::ops {

// Of the newest version of a key; empty: it does not expire. Of `version` it takes the size, the
// tags and the time.
std::string expiration_of(const BucketAccess& access, std::string_view key,
                          const proto::Version& version);
// Nothing if it is empty.
void add_expiration_header(Reply& reply, std::string expiration);
void add_abort_headers(Reply& reply, const BucketAccess& access, const proto::Upload& upload);

}  // namespace hamster::s3::ops
