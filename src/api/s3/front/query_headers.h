// Turns query parameters that stand for headers into headers. SDKs move headers into the query of a
// presigned URL. The change is made before any other code reads them, so the handler and the
// authorizer see the same value. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

// Whether the name is If-Match, If-None-Match, If-Modified-Since or If-Unmodified-Since, ignoring
// case.
bool is_condition_param(std::string_view name);

// Adds the conditions, Content-MD5, and the x-amz- and x-minio- parameters to the headers of
// `head`. A header of the same name must have the same value. `signed_headers` is the sorted list
// of a Version 4 signature, or null for any other request.
S3Result<> hoist_params(RequestHead& head, const std::vector<std::string_view>* signed_headers);

}  // namespace hamster::s3
