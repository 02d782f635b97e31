#include "s3/ops/bucket/get_bucket_acl.h"

#include <string>
#include <utility>

#include "s3/ops/access.h"
#include "s3/ops/acl.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_bucket_acl(Context* context, const VerifiedRequest* request,
                                              RequestBody*) {
    CO_TRY_ASSIGN(const BucketAccess access, co_await open_bucket(context, request));
    const auto setting = access.view.setting(access.id, proto::BucketSetting::kAcl);
    if (!setting) co_return std::unexpected(from_error(setting.error()));
    const proto::Acl* const acl =
        access.bucket.has_acls() && *setting ? &(*setting)->acl() : nullptr;
    CO_TRY_ASSIGN(std::string text, render_acl(access.view, access.bucket.owner(), acl));
    co_return xml_reply(std::move(text));
}

}  // namespace hamster::s3::ops
