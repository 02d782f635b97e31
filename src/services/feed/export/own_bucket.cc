#include "feed/export/own_bucket.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "crypto/digest.h"
#include "s3/ops/encryption.h"
#include "s3/ops/object/put_object.h"
#include "s3/ops/stored.h"

namespace hamster::feed {

using runtime::Task;

namespace {

class BodyInMemory final : public objects::BodySource {
  public:
    explicit BodyInMemory(std::string_view bytes) : rest_(bytes) {}
    Task<Result<std::size_t>> read(base::MutableBytes out) override {
        const std::size_t count = std::min(out.size(), rest_.size());
        if (count > 0) std::memcpy(out.data(), rest_.data(), count);
        rest_.remove_prefix(count);
        co_return count;
    }

  private:
    std::string_view rest_;
};

std::unexpected<s3client::Failure> as_store_says(const s3::S3Error& error) {
    const s3::ErrorRow& row = s3::row_of(error.code);
    return std::unexpected(s3client::Failure{
        .status = static_cast<unsigned>(row.status),
        .code = std::string(row.name),
        .message = error.message.empty() ? std::string(row.message) : error.message});
}

std::unexpected<s3client::Failure> as_store_says(const Error& error) {
    return std::unexpected(s3client::Failure{.message = error.context});
}

Task<s3client::Outcome<s3::ops::BucketAccess>> open_own_bucket(const Context* context,
                                                               std::string name) {
    auto view = co_await context->metadata->view();
    if (!view) co_return as_store_says(view.error());
    const auto found = view->bucket(name);
    if (!found) co_return as_store_says(found.error());
    proto::Bucket bucket = found->value_or(proto::Bucket());
    const auto id = base::BucketId::from_bytes(bucket.bucket_id());
    if (!id) co_return as_store_says(s3::refuse(s3::ErrorCode::kNoSuchBucket).error());
    co_return s3::ops::BucketAccess{context->metadata, std::move(*view), std::move(bucket), *id};
}

proto::Command command_to_export(const proto::Bucket& bucket, const s3client::Put& put,
                                 const s3::ops::Stored& stored) {
    proto::Precondition precondition;
    precondition.set_if_none_match_any(put.only_if_new);
    proto::ObjectHeaders headers;
    headers.set_content_type(put.content_type);
    proto::Command command =
        s3::ops::plan_put(bucket, put.key, std::move(precondition), std::move(headers), stored);
    if (put.retention) {
        *command.mutable_put_object()->mutable_version()->mutable_retention() = *put.retention;
    }
    command.mutable_caller()->set_cause(proto::CAUSE_EXPORT);
    command.mutable_caller()->set_operation("PutObject");
    return command;
}

}  // namespace

Task<s3client::Outcome<std::optional<proto::ObjectLock>>> lock_of_own_bucket(const Context* context,
                                                                             std::string bucket) {
    CO_TRY_ASSIGN(auto access, co_await open_own_bucket(context, std::move(bucket)));
    if (!access.bucket.has_lock()) co_return std::nullopt;
    co_return access.bucket.lock();
}

Task<s3client::Outcome<>> put_into_own_bucket(const Context* context, s3client::Put put) {
    s3::Context parts{.world = context->control,
                      .metadata = context->metadata,
                      .objects = context->objects,
                      .settings = context->s3,
                      .metrics = context->metrics,
                      .keys = context->key_ring};
    CO_TRY_ASSIGN(const s3::ops::BucketAccess& access,
                  co_await open_own_bucket(context, put.bucket));
    const auto encryption = co_await s3::ops::own_encryption(&parts, &access);
    if (!encryption) co_return as_store_says(encryption.error());

    auto hash = [&put] { return crypto::md5(base::as_bytes(put.body)); };
    std::string md5 =
        co_await runtime::run_blocking(&context->control->pool, hash, runtime::WorkKind::kComputes);
    const auto mode = s3::ops::compression_in(access);
    if (!mode) co_return as_store_says(mode.error());
    BodyInMemory source(put.body);
    const std::optional<keys::SealingKey>& sealing_key = encryption->sealing_key;
    const keys::SealingKey* const sealed_by = sealing_key ? &*sealing_key : nullptr;
    auto body = co_await context->objects->store(&source, put.body.size(), sealed_by, *mode);
    if (!body) co_return as_store_says(body.error());

    s3::ops::Stored stored{std::move(*body), std::move(md5), {}};
    proto::Command command = command_to_export(access.bucket, put, stored);
    encryption->put_into(*command.mutable_put_object()->mutable_version());
    const auto committed =
        co_await s3::ops::commit_body(&parts, access.group, std::move(command), &stored.body);
    if (!committed) co_return as_store_says(committed.error());
    if (committed->ok()) co_return s3client::Outcome<>();
    co_await context->objects->discard(std::move(stored.body));
    co_return as_store_says(s3::ops::error_of(committed->answer));
}

}  // namespace hamster::feed
