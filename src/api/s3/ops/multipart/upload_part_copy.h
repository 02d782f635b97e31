// The S3 handler of UploadPartCopy (PUT /bucket/key?partNumber&uploadId with x-amz-copy-source),
// which makes one part of a multipart upload from an object, or from a range of it. The caller must
// be allowed to read that object.
#pragma once

#include "s3/front/context.h"
#include "s3/ops/stored.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> upload_part_copy(Context* context, const VerifiedRequest* request,
                                                RequestBody* body);

// Whether the range is all of a source that is one blob (the stored bytes of one object or part)
// with the checksum that the upload needs. Then the part refers to that blob, and nothing is read.
// Pure.
bool can_share(const proto::Version& source, objects::ByteRange range,
               proto::ChecksumAlgorithm algorithm);

}  // namespace hamster::s3::ops
