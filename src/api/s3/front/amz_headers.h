// Checks the x-amz- headers of a request, so that none is ignored silently where that would do
// harm. A header that could change the meaning of the request or the protection of its object
// (encryption, locks, ACLs, conditions) is either honoured or rejected. Any other header is
// ignored, even an unknown one, unless it is MinIO's (s3/minio/extensions.h). The functions do no
// I/O.
#pragma once

#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

// Removes an ACL, a grant or a storage class whose value is empty, as programs send it when their
// setting is blank. Call it after the signature is checked, and before anything else reads them. An
// empty condition stays, because ignoring it could overwrite what the client meant to keep.
void drop_blank_settings(RequestHead& head);

// Rejects a request that has a header of the first kind which `operation` does not implement.
S3Result<> check_headers(const RequestHead& head, const Operation& operation);

// Whether it begins with x-amz-, and yet means nothing to S3. CDNs add such headers after the
// client has signed, as CloudFront does with x-amz-cf-id.
bool is_foreign_amz_header(std::string_view name);

}  // namespace hamster::s3
