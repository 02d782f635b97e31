// Finds the upload that ?uploadId= names. A malformed id and an unknown id both give NoSuchUpload.
#pragma once

#include <optional>
#include <string>

#include "s3/ops/access.h"

namespace hamster::s3::ops {

// ?uploadId=; NoSuchUpload when it is none of our ids. So it is asked after the bucket is open:
// NoSuchBucket and AccessDenied come first. Pure.
S3Result<base::UploadId> requested_upload(const RequestHead& head);
// NoSuchUpload naming the id.
S3Error no_such_upload(std::string_view upload_id);
S3Result<proto::Upload> find_upload(const BucketAccess& access, const std::string& key,
                                    const base::UploadId& id);

}  // namespace hamster::s3::ops
