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

// Responds to an OPTIONS request. Fails with BadRequest if it has no Origin, and with
// AccessForbidden if no rule matches, whether or not the bucket exists.
runtime::Task<S3Result<Reply>> answer_preflight(Context* context, Address address,
                                                CorsRequest question);

// Adds to `reply` the CORS headers that the bucket's rules, or the cluster setting, give for
// `question`. `bucket` may be empty.
void add_cross_origin(Context* context, const std::string& bucket, const CorsRequest& question,
                      Reply& reply);

}  // namespace hamster::s3
