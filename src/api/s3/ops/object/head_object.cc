#include "s3/ops/object/head_object.h"

#include "s3/ops/access.h"
#include "s3/ops/encryption.h"
#include "s3/ops/expiry_headers.h"
#include "s3/ops/object/read_object.h"
#include "s3/ops/object/sosapi.h"
#include "s3/ops/version_ids.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> head_object(Context* context, const VerifiedRequest* request,
                                           RequestBody*) {
    CO_TRY_ASSIGN(const auto wanted, requested_version(request->head()));
    CO_TRY_ASSIGN(const BucketAccess& access, co_await open_bucket(context, request));
    if (reads_sosapi_document(access)) [[unlikely]] {
        auto document = co_await read_sosapi_document(&access);
        co_return document;
    }
    // An outline is the version's main record (its head), whose parts are loaded on demand.
    CO_TRY_ASSIGN(const auto& outline, find_outline(access, request->key(), wanted));
    const proto::Version& version = outline.head();
    if (context->is_of_website) {
        CO_TRY(check_unsigned_read(*request, version));
    }
    CO_TRY_ASSIGN(const ReadPlan& plan,
                  plan_read(request->head(), outline, context->world->clock.unix_ms()));
    if (plan.with_checksum) {  // AWS keeps checksums encrypted
        CO_TRY(authorize_key_use(access, request->key(), version.encryption(), KeyUse::kDecrypt));
    }
    CO_TRY(reading_key(*context, request->head(), version.encryption()));
    Reply reply = read_reply(plan, version, access.bucket);
    CO_TRY(add_replication_status(reply, access, request->key(), version));
    remove_unpermitted_headers(context, access, *request, reply);
    CO_TRY_ASSIGN(const auto& encryption, encryption_of(access.view, version));
    add_encryption_headers(reply, request->head(), encryption, access.bucket.region());
    if (!wanted) add_expiration_header(reply, expiration_of(access, request->key(), version));
    reply.is_head = true;
    reply.head_length = plan.range.length;
    co_return reply;
}

}  // namespace hamster::s3::ops
