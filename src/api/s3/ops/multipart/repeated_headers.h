// Checks the headers of CreateMultipartUpload that some clients send again with each part and with
// CompleteMultipartUpload. They cannot change the upload. A header that agrees with the upload is
// accepted. One that differs is refused, or the client would believe that it was obeyed.
#pragma once

#include "proto/records.pb.h"
#include "s3/front/request.h"
#include "s3/ops/access.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

// Fails with InvalidArgument for the first x-amz- header that contradicts the upload. Content-Type
// and similar headers are not checked: they describe the body of this request.
S3Result<> check_repeated_headers(const BucketAccess& access, const VerifiedRequest& request,
                                  const proto::Upload& upload);
// Checks only the encryption headers against those of the upload. Pure.
S3Result<> check_repeated_encryption(const RequestHead& head, const proto::Encryption& encryption);

}  // namespace hamster::s3::ops
