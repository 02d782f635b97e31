// Serves a bucket as a static website, at the node's separate address for websites. It maps the
// path to an object (index and error documents, redirects), and has GetObject or HeadObject read
// that as an anonymous caller. So it sends nothing that is not public through S3 too
// (docs/adr/0106).
#pragma once

#include "s3/front/address.h"
#include "s3/front/context.h"
#include "s3/front/cors.h"

namespace hamster::s3::website {

// The Handler of every request to that address. The key of `request` is the path, and may be empty.
runtime::Task<S3Result<Reply>> serve_page(Context* context, const VerifiedRequest* request,
                                          RequestBody* body);

// Responds to a CORS preflight request (s3/front/cross_origin.h), if the bucket is a website.
runtime::Task<S3Result<Reply>> serve_preflight(Context* context, Address address,
                                               CorsRequest question);

}  // namespace hamster::s3::website
