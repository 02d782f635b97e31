#include "s3/front/cross_origin.h"

#include <optional>

namespace hamster::s3 {

namespace {

std::unexpected<S3Error> forbidden(std::string message, const CorsQuestion& question, Level level) {
    S3Error error{ErrorCode::kAccessForbidden, "CORSResponse: " + std::move(message), {}, {}};
    error.details.emplace_back("Method", question.method.empty() ? "OPTIONS" : question.method);
    error.details.emplace_back("ResourceType", level == Level::kObject ? "OBJECT" : "BUCKET");
    return std::unexpected(std::move(error));
}

// As they are here, which costs a look and no question to other nodes. nullopt: no rules, or no
// such bucket.
std::optional<proto::Cors> rules_here(meta::Group& metadata, const std::string& bucket) {
    const auto found = metadata.here().bucket(bucket);
    if (!found || !*found) return std::nullopt;
    const auto id = base::BucketId::from_bytes((*found)->bucket_id());
    if (!id) return std::nullopt;
    const auto setting = metadata.here().setting(*id, proto::BucketSetting::kCors);
    if (!setting || !*setting) return std::nullopt;
    return (*setting)->cors();
}

}  // namespace

runtime::Task<S3Result<Reply>> answer_preflight(Context* context, Address address,
                                                CorsQuestion question) {
    if (question.origin.empty()) {
        co_return refuse(ErrorCode::kBadRequest,
                         "Insufficient information. Origin request header needed.");
    }
    meta::Group& metadata = *context->metadata;
    const auto latest = co_await metadata.view();
    if (!latest) co_return std::unexpected(from_error(latest.error()));
    const auto cors = rules_here(metadata, address.bucket);
    if (!cors) {
        co_return forbidden("CORS is not enabled for this bucket.", question, address.level);
    }
    if (question.method.empty()) {
        co_return refuse(ErrorCode::kBadRequest, "Invalid Access-Control-Request-Method: null");
    }
    const proto::Cors::Rule* rule = find_rule(*cors, question);
    if (rule == nullptr) {
        co_return forbidden(
            "This CORS request is not allowed. No rule of the bucket fits its Origin, "
            "Access-Control-Request-Method and Access-Control-Request-Headers.",
            question, address.level);
    }
    Reply reply;
    add_cors_headers(reply.headers, rule, question);
    co_return reply;
}

void add_cross_origin(Context* context, const std::string& bucket, const CorsQuestion& question,
                      Reply& reply) {
    const auto cors = rules_here(*context->metadata, bucket);
    if (cors) add_cors_headers(reply.headers, find_rule(*cors, question), question);
}

}  // namespace hamster::s3
