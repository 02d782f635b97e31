// PutObject (PUT /bucket/key): stores the body as a new object. Success is answered only after the
// body is durable and the metadata command is committed.
#pragma once

#include "s3/front/context.h"
#include "s3/ops/stored.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> put_object(Context* context, const VerifiedRequest* request,
                                          RequestBody* body);

// What PutObject and PostObject have in common: everything but the reply.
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

// The command that makes `stored` the newest version of the key. Pure.
proto::Command plan_put(const proto::Bucket& bucket, const std::string& key,
                        proto::Precondition precondition, proto::ObjectHeaders headers,
                        const Stored& stored);

}  // namespace hamster::s3::ops
