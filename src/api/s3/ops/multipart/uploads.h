// Finds the multipart upload that ?uploadId= names, for the handlers that continue, list or end
// one. A malformed id and an unknown id both give NoSuchUpload. So does the id of an internal
// upload of an import or of replication.
#pragma once

#include <optional>
#include <string>

#include "s3/ops/access.h"

namespace hamster::s3::ops {

// Parses ?uploadId=; fails with NoSuchUpload. Call it after opening the bucket, because
// NoSuchBucket and AccessDenied take precedence. Pure.
S3Result<base::UploadId> requested_upload(const RequestHead& head);
// Returns a NoSuchUpload error that names the id.
S3Error no_such_upload(std::string_view upload_id);
S3Result<proto::Upload> find_upload(const BucketAccess& access, const std::string& key,
                                    const base::UploadId& id);

}  // namespace hamster::s3::ops
