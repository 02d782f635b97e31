// Computes the response headers x-amz-expiration and x-amz-abort-date, which say when the bucket's
// lifecycle rules will delete an object or abort a multipart upload. They are only informative: if
// the rules cannot be read, the headers are omitted and the request still succeeds.
#pragma once

#include <string>
#include <string_view>

#include "proto/records.pb.h"
#include "s3/ops/access.h"
#include "s3/wire/reply.h"

namespace hamster::s3::ops {

// Returns the header's value for the newest version of a key; empty if it does not expire. Only the
// size, tags and time of `version` are used.
std::string expiration_of(const BucketAccess& access, std::string_view key,
                          const proto::Version& version);
// Adds nothing if `expiration` is empty.
void add_expiration_header(Reply& reply, std::string expiration);
void add_abort_headers(Reply& reply, const BucketAccess& access, const proto::Upload& upload);

}  // namespace hamster::s3::ops
