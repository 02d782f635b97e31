// Chooses the object for a path of a website, and has GetObject or HeadObject read it as a caller
// without a key. It sends nothing that those have not answered (docs/adr/0106).
#pragma once

#include "s3/front/address.h"
#include "s3/front/context.h"
#include "s3/front/cors.h"

namespace hamster::s3::website {

// The Handler of the listener for websites. The key of `request` is the path, and may be empty.
runtime::Task<S3Result<Reply>> serve_page(Context* context, const VerifiedRequest* request,
                                          RequestBody* body);

// As answer_preflight(), if the bucket is a website.
runtime::Task<S3Result<Reply>> serve_preflight(Context* context, Address address,
                                               CorsQuestion question);

}  // namespace hamster::s3::website
