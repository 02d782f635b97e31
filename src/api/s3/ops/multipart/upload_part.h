// The S3 handler of UploadPart (PUT /bucket/key?partNumber&uploadId). It stores the body durably,
// then commits it as one part of a multipart upload, replacing any earlier part of the same number.
#pragma once

#include "s3/front/context.h"
#include "s3/ops/access.h"
#include "s3/ops/stored.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> upload_part(Context* context, const VerifiedRequest* request,
                                           RequestBody* body);

// The checksum that the client announced must fit the upload's: the same algorithm, and with a
// COMPOSITE one it must be there at all. An upload with the default algorithm takes any: the part's
// own checksum is verified, and the default is computed besides. Pure.
S3Result<> check_part_checksum(const proto::Upload& upload, proto::ChecksumAlgorithm announced);

// Returns the command that adds `part` to the upload, without committing it. The caller adds the
// part's blob (its stored bytes) to it. Pure.
proto::Command plan_part(const proto::Upload& upload, proto::Part part);

}  // namespace hamster::s3::ops
