#include "s3/ops/bucket/bucket_tagging.h"

#include <optional>
#include <utility>

#include "s3/ops/bucket/bucket_setting.h"
#include "s3/ops/tags.h"

namespace hamster::s3::ops {

namespace {
constexpr auto kTagsKind = proto::BucketSetting::kTags;
}  // namespace

runtime::Task<S3Result<Reply>> get_bucket_tagging(Context* context, const VerifiedRequest* request,
                                                  RequestBody*) {
    CO_TRY_ASSIGN(const proto::BucketSetting setting,
                  co_await read_setting(context, request, kTagsKind, ErrorCode::kNoSuchTagSet));
    co_return xml_reply(render_tags(setting.tags().tags()));
}

runtime::Task<S3Result<Reply>> put_bucket_tagging(Context* context, const VerifiedRequest* request,
                                                  RequestBody* body) {
    CO_TRY_ASSIGN(auto text, co_await read_setting_body(context, request, body, kTagsKind));
    CO_TRY_ASSIGN(Tags tags, parse_tag_xml(text, kMaxBucketTags));
    std::optional<proto::BucketSetting> setting;
    if (!tags.empty()) *setting.emplace().mutable_tags()->mutable_tags() = std::move(tags);
    auto written = co_await write_setting(context, request, kTagsKind, std::move(setting), 204);
    co_return written;
}

runtime::Task<S3Result<Reply>> delete_bucket_tagging(Context* context,
                                                     const VerifiedRequest* request, RequestBody*) {
    auto written = co_await write_setting(context, request, kTagsKind, std::nullopt, 204);
    co_return written;
}

}  // namespace hamster::s3::ops
