#include "s3/ops/object/get_object.h"

#include <utility>

#include "s3/ops/access.h"
#include "s3/ops/encryption.h"
#include "s3/ops/expiry_headers.h"
#include "s3/ops/object/read_object.h"
#include "s3/ops/object/sosapi.h"
#include "s3/ops/version_ids.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_object(Context* context, const VerifiedRequest* request,
                                          RequestBody* body) {
    CO_TRY_ASSIGN(const auto wanted, requested_version(request->head()));
    CO_TRY_ASSIGN(const BucketAccess& access, co_await open_bucket(context, request));
    if (reads_sosapi_document(access)) [[unlikely]] {
        auto document = co_await read_sosapi_document(&access);
        co_return document;
    }
    // An outline is the version's main record (its head), whose parts are loaded on demand.
    CO_TRY_ASSIGN(auto&& outline, find_outline(access, request->key(), wanted));
    const proto::Version& version = outline.head();
    CO_TRY(check_unsigned_read(*request, version));
    CO_TRY_ASSIGN(const ReadPlan& plan,
                  plan_read(request->head(), outline, context->world->clock.unix_ms()));
    if (RequestThrottle* const throttle = body->throttle();
        throttle != nullptr && !throttle->may_read(plan.range.length)) {
        // A large read queues again. The blobs (stored bytes) of this view may be garbage-collected
        // during that wait, so the request then starts over.
        outline = {};
        CO_TRY(co_await throttle->wait_as_large_read());
        auto again = co_await get_object(context, request, body);
        co_return again;
    }
    CO_TRY(check_key_use(access, request->key(), version.encryption(), KeyUse::kDecrypt));
    CO_TRY_ASSIGN(const auto& key, reading_key(*context, request->head(), version.encryption()));
    Reply reply = read_reply(plan, version, access.bucket);
    CO_TRY(add_replication_status(reply, access, request->key(), version));
    remove_unpermitted_headers(context, access, *request, reply);
    CO_TRY_ASSIGN(const auto& encryption, encryption_of(access.view, version));
    add_encryption_headers(reply, request->head(), encryption, access.bucket.region());
    if (!wanted) add_expiration_header(reply, expiration_of(access, request->key(), version));
    if (plan.range.length == 0) co_return reply;
    auto span = plan.part ? *plan.part : outline.parts_with(plan.range.offset, plan.range.length);
    if (!span) co_return std::unexpected(from_error(span.error()));
    outline = {};  // it is not kept across a wait
    const objects::ByteRange within{plan.range.offset - span->offset, plan.range.length};
    auto reader = co_await context->objects->open(access.view, std::move(span->parts), within,
                                                  key ? &*key : nullptr);
    if (!reader) co_return std::unexpected(key_error(*context, access.view, reader.error()));
    reply.stream = std::move(*reader);
    reply.stream_length = plan.range.length;
    co_return reply;
}

}  // namespace hamster::s3::ops
