// The S3 handler of PutObject (PUT /bucket/key), which stores the body as a new object. It first
// makes the body durable, then commits a metadata command that refers to it (s3/ops/stored.h). The
// object is invisible until then, and success is reported only after both steps.
#pragma once

#include "s3/front/context.h"
#include "s3/ops/stored.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> put_object(Context* context, const VerifiedRequest* request,
                                          RequestBody* body);

// The result of write_object(), which does all that PutObject and PostObject have in common.
struct PutOutcome {
    std::string etag;  // without quotes
    proto::Checksum checksum;
    std::string version_id;
    proto::Encryption encryption{};
    std::string expiration{};  // x-amz-expiration
    std::string region{};      // of the bucket
};
runtime::Task<S3Result<PutOutcome>> write_object(Context* context, const VerifiedRequest* request,
                                                 RequestBody* body);

// Builds the command that makes `stored` the newest version of the key, without committing it.
// Pure.
proto::Command plan_put(const proto::Bucket& bucket, const std::string& key,
                        proto::Precondition precondition, proto::ObjectHeaders headers,
                        const Stored& stored);

}  // namespace hamster::s3::ops
