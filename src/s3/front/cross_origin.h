// Applies the stored CORS rules of a bucket. It answers preflight requests, which have no
// signature, and adds CORS headers to the other replies, errors included.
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

// Adds what the rules of the bucket, if it has any, say about a reply to `question`.
void add_cross_origin(Context* context, const std::string& bucket, const CorsQuestion& question,
                      Reply& reply);

}  // namespace hamster::s3
