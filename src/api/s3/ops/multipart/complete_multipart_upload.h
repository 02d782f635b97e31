// The S3 handler of CompleteMultipartUpload (POST /bucket/key?uploadId), which turns the listed
// parts into one object. It commits one metadata command and copies no data. It is idempotent: a
// repeated request gets the same response.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "s3/front/context.h"
#include "s3/ops/access.h"

namespace hamster::s3::ops {

inline constexpr std::size_t kMaxCompleteBodyBytes = 8ULL << 20;  // 10,000 parts with checksums

runtime::Task<S3Result<Reply>> complete_multipart_upload(Context* context,
                                                         const VerifiedRequest* request,
                                                         RequestBody* body);

// Parses <CompleteMultipartUpload> with 1..10,000 parts. Their order, existence and sizes are
// checked when the command is applied. Fails with MalformedXML, or InvalidArgument for part numbers
// out of range. Pure.
S3Result<std::vector<proto::CompletedPart>> parse_part_list(std::string_view body);

// Parses the request's preconditions, and what it claims about the whole object:
// x-amz-checksum-<algorithm>, x-amz-checksum-type and x-amz-mp-object-size.
S3Result<proto::CompleteUpload> parse_complete_headers(const RequestHead& head);

// Checks the request's checksums against how the upload was created. A COMPOSITE upload needs each
// part's checksum; those of another algorithm are dropped if the upload has only the default one. A
// null `upload` has already ended, and is left to the state machine. Pure.
S3Result<> reconcile_checksums(const proto::Upload* upload, proto::CompleteUpload& complete);

}  // namespace hamster::s3::ops
