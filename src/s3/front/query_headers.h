// Headers that come as parameters of the query. A presigned URL must say everything itself, so SDKs
// move headers there. They become headers before anything looks at them: the operation and the
// authorizer then read the same string. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

// If-Match, If-None-Match, If-Modified-Since and If-Unmodified-Since, in any case.
bool is_condition_param(std::string_view name);

// Adds the conditions and the x-amz- parameters to the headers of `head`. A header of the same name
// must have the same value. `signed_headers`: of version 4, sorted; else null.
S3Result<> hoist_params(RequestHead& head, const std::vector<std::string>* signed_headers);

}  // namespace hamster::s3
