// The S3 handler of CopyObject (PUT /bucket/key with x-amz-copy-source). Normally only metadata is
// written: the copy shares the immutable blobs (stored bodies) of its source. If it cannot, as with
// another checksum algorithm or encryption, the bytes are read and stored again.
#pragma once

#include "s3/front/context.h"
#include "s3/ops/copy_source.h"
#include "s3/ops/stored.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> copy_object(Context* context, const VerifiedRequest* request,
                                           RequestBody* body);

// What the request's headers say, apart from the source.
struct CopyRequest {
    bool replace_metadata = false;
    bool replace_tags = false;
    bool changes_nothing = false;  // onto itself, and no header asks for more
    proto::ChecksumAlgorithm algorithm = proto::CHECKSUM_NONE;  // that the request asks for
    proto::ObjectHeaders headers;                               // used if a directive is REPLACE
    proto::Precondition precondition;
};
// Parses those headers. Fails with InvalidArgument for an unknown directive. Pure.
S3Result<CopyRequest> parse_copy(const RequestHead& head, bool onto_itself);

// True when the source's bytes have to be read for what is asked. Pure.
bool must_rewrite(const CopyRequest& copy, const proto::Version& source);

// Builds the new version of a copy that shares its source's blobs. Parts, ETag and checksum are the
// source's. Pure.
proto::Version plan_copy(const CopyRequest& copy, const proto::Version& source,
                         const std::string& owner);

}  // namespace hamster::s3::ops
