// The S3 handler of ListObjects (GET /bucket), version 1 of that API. It returns one page of keys,
// in order. The next page begins after a marker, which is a key. Most of the work is in
// object_listing.h.
#pragma once

#include "s3/front/context.h"
#include "s3/ops/listing/object_listing.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> list_objects(Context* context, const VerifiedRequest* request,
                                            RequestBody* body);

S3Result<ObjectListing> parse_list_v1(const RequestHead& head);  // pure
// Renders the response. It has NextMarker only with a delimiter: without one, clients go on from
// the last key.
std::string render_list_v1(const RequestHead& head, const std::string& bucket,
                           const ObjectListing& listing, const ObjectRows& rows);

}  // namespace hamster::s3::ops
