// The S3 handler of PostObject (POST /bucket with an HTML form), by which browsers upload. The
// authenticator has turned the form's fields into headers, so the code of PutObject writes the
// object. Only the response differs.
#pragma once

#include <string>

#include "s3/front/context.h"
#include "s3/ops/object/put_object.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> post_object(Context* context, const VerifiedRequest* request,
                                           RequestBody* body);

// Builds the response: 303 to success_action_redirect, or the status in success_action_status (200,
// or 201 with a document), or else 204. Pure.
Reply plan_post_reply(const RequestHead& head, const std::string& bucket, const std::string& key,
                      const PutOutcome& outcome);

}  // namespace hamster::s3::ops
