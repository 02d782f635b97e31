// Applies the CORS rules of a bucket, or else the setting cors-origins. It answers preflight
// requests, which have no signature, and adds CORS headers to the other replies, errors included.
#pragma once

#include <string>

#include "s3/front/address.h"
#include "s3/front/context.h"
#include "s3/front/cors.h"

namespace hamster::s3 {

// OPTIONS. BadRequest without Origin; AccessForbidden when no rule fits, whether or not there is
// such a bucket.
runtime::Task<S3Result<Reply>> answer_preflight(Context* context, Address address,
                                                CorsQuestion question);

// Adds what they say about a reply to `question`. `bucket` may be empty.
void add_cross_origin(Context* context, const std::string& bucket, const CorsQuestion& question,
                      Reply& reply);

}  // namespace hamster::s3
