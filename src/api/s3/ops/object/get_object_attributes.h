// The S3 handler of GetObjectAttributes (GET /bucket/key?attributes). It returns the size, ETag,
// checksum, storage class and parts of one version, from the metadata alone.
#pragma once

#include <string>

#include "meta/view/outline.h"
#include "s3/front/context.h"
#include "s3/ops/listing/listing.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_object_attributes(Context* context,
                                                     const VerifiedRequest* request,
                                                     RequestBody* body);

struct Attributes {
    bool etag = false;
    bool checksum = false;
    bool parts = false;
    bool storage_class = false;
    bool size = false;
    std::uint32_t max_parts = kMaxListed;
    std::uint32_t part_marker = 0;
};
// Parses x-amz-object-attributes, and the headers that page through the parts. Pure.
S3Result<Attributes> parse_attributes(const RequestHead& head);
// Renders the response. `outline` is the version's record, whose parts are loaded on demand. Pure.
S3Result<std::string> render_attributes(const Attributes& wanted,
                                        const meta::VersionOutline& outline);

}  // namespace hamster::s3::ops
