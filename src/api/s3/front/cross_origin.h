// Applies the CORS rules of a bucket, or, if it has none, the cluster setting cors-origins. The
// Session calls it to respond to preflight requests, which have no signature, and to add CORS
// headers to all other responses, errors included. It reads the rules from the metadata; cors.h
// matches them.
#pragma once

#include <string>

#include "s3/front/address.h"
#include "s3/front/context.h"
#include "s3/front/cors.h"

namespace hamster::s3 {

// OPTIONS. BadRequest without Origin; AccessForbidden when no rule fits, whether or not there is
// such a bucket.
runtime::Task<S3Result<Reply>> answer_preflight(Context* context, Address address,
                                                CorsRequest question);

// Adds what they say about a reply to `question`. `bucket` may be empty.
void add_cross_origin(Context* context, const std::string& bucket, const CorsRequest& question,
                      Reply& reply);

}  // namespace hamster::s3
