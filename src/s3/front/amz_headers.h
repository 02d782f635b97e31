// Checks the x-amz- headers of a request. A header that could change the meaning of the request or
// the protection of its object (encryption, locks, ACLs, conditions) is obeyed or refused. Any
// other header is ignored, also an unknown one, unless it is MinIO's (s3/minio/extensions.h). Pure.
#pragma once

#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

// Refuses a request with a header that `operation` would have to ignore and must not.
S3Result<> check_headers(const RequestHead& head, const Operation& operation);

// Whether it begins with x-amz-, and yet means nothing to S3. CDNs add such headers after the
// client has signed, as CloudFront does with x-amz-cf-id.
bool is_foreign_amz_header(std::string_view name);

}  // namespace hamster::s3
