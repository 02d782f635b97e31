#include "s3/ops/object/delete_object.h"

#include <utility>

#include "meta/schema/origin.h"
#include "s3/ops/answer.h"
#include "s3/ops/conditions.h"
#include "s3/ops/lock_headers.h"
#include "s3/ops/version_ids.h"

namespace hamster::s3::ops {

proto::Command plan_delete(const proto::Bucket& bucket, const std::string& key,
                           const std::optional<base::VersionId>& version,
                           proto::Precondition precondition, const VerifiedRequest& request) {
    proto::Command command;
    proto::DeleteObject& out = *command.mutable_delete_object();
    out.set_bucket_id(bucket.bucket_id());
    out.set_key(key);
    if (version) out.set_version_id(std::string(version->view()));
    const bool leaves_marker = !version && bucket.versioning() != proto::VERSIONING_NEVER;
    if (leaves_marker) out.set_owner(bucket.owner());
    if (version && bucket.has_lock() && asks_to_bypass(request.head())) {
        out.set_bypass_governance(true);
        out.set_by(std::string(request.identity().user.view()));
    }
    *out.mutable_precondition() = std::move(precondition);
    return command;
}

runtime::Task<S3Result<proto::Answer>> perform_delete(Context* context,
                                                      const VerifiedRequest* request,
                                                      proto::Command command) {
    const bool compares = !command.delete_object().precondition().if_match_etag().empty();
    auto committed = co_await commit(context, request, std::move(command));
    CO_TRY_ASSIGN(Committed outcome, committed);
    switch (outcome.answer.status()) {
        case proto::Answer::OK:
        case proto::Answer::NO_SUCH_KEY:
        case proto::Answer::NO_SUCH_VERSION:
            co_return std::move(outcome.answer);
        case proto::Answer::KEY_NOT_FOUND_FOR_IF_MATCH:
            if (!compares) co_return std::move(outcome.answer);
            break;
        default:
            break;
    }
    co_return std::unexpected(error_of(outcome.answer));
}

runtime::Task<S3Result<Reply>> delete_object(Context* context, const VerifiedRequest* request,
                                             RequestBody*) {
    CO_TRY_ASSIGN(const auto version, requested_version(request->head()));
    CO_TRY_ASSIGN(proto::Precondition precondition, delete_precondition(request->head()));
    auto opened = co_await open_bucket(context, request);
    CO_TRY_ASSIGN(const BucketAccess access, opened);
    CO_TRY(check_requested_version(request->head(), access.bucket));
    proto::Command command =
        plan_delete(access.bucket, request->key(), version, std::move(precondition), *request);
    auto deleted = co_await perform_delete(context, request, std::move(command));
    CO_TRY_ASSIGN(const proto::Answer answer, deleted);
    Reply reply;
    reply.status = 204;
    if (answer.delete_marker()) reply.header("x-amz-delete-marker", "true");
    if (version) {
        // Named explicitly, the null version is shown as such.
        const std::string_view asked = request->param("versionId").value_or("");
        reply.header("x-amz-version-id", meta::looks_foreign(asked)
                                             ? std::string(asked)
                                             : version_text(version->view()));
    } else if (answer.delete_marker()) {
        reply.header("x-amz-version-id", shown_version(answer));
    }
    co_return reply;
}

}  // namespace hamster::s3::ops
