#include "s3/ops/bucket/delete_bucket.h"

#include "s3/minio/extensions.h"
#include "s3/ops/access.h"
#include "s3/ops/commit.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> delete_bucket(Context* context, const VerifiedRequest* request,
                                             RequestBody*) {
    CO_TRY_ASSIGN(const BucketAccess access, co_await open_bucket(context, request));
    proto::Command command;
    command.mutable_delete_bucket()->set_bucket_id(access.bucket.bucket_id());
    CO_TRY_ASSIGN(const Committed outcome, co_await commit(context, request, std::move(command)));
    if (!outcome.ok()) {
        S3Error error = error_of(outcome.answer);
        const bool has_versions = access.bucket.versioning() != proto::VERSIONING_NEVER;
        if (error.code == ErrorCode::kBucketNotEmpty && has_versions) {
            error.message =
                "The bucket you tried to delete is not empty. You must delete all versions in the "
                "bucket.";
        }
        if (error.code == ErrorCode::kBucketNotEmpty && is_forced_delete(request->head())) {
            error.message =
                "The bucket you tried to delete is not empty, and x-minio-force-delete does not "
                "empty it. Delete all its versions first, as `mc rb --force` does.";
        }
        error.details.emplace_back("BucketName", request->bucket());
        co_return std::unexpected(std::move(error));
    }
    Reply reply;
    reply.status = 204;
    co_return reply;
}

}  // namespace hamster::s3::ops
