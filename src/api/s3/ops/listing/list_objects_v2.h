// The S3 handler of ListObjectsV2 (GET /bucket?list-type=2). It returns one page of keys, in order.
// The next page begins at a continuation token. Most of the work is in object_listing.h.
#pragma once

#include "s3/front/context.h"
#include "s3/ops/listing/object_listing.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> list_objects_v2(Context* context, const VerifiedRequest* request,
                                               RequestBody* body);

// Parses the common parameters, and start-after or the continuation token. Pure.
S3Result<ObjectListing> parse_list_v2(const RequestHead& head);
std::string render_list_v2(const RequestHead& head, const std::string& bucket,
                           const ObjectListing& listing, const ObjectRows& rows);

}  // namespace hamster::s3::ops
