#include "s3/ops/bucket/head_bucket.h"

#include "s3/front/bucket_name.h"
#include "s3/ops/access.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> head_bucket(Context* context, const VerifiedRequest* request,
                                           RequestBody*) {
    CO_TRY(co_await open_bucket(context, request));
    Reply reply;
    reply.is_head = true;
    reply.header("x-amz-bucket-arn", bucket_arn(request->bucket()));
    reply.header("x-amz-access-point-alias", "false");
    reply.header("Content-Type", "application/xml");
    co_return reply;
}

}  // namespace hamster::s3::ops
