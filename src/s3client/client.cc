#include "s3client/client.h"

#include <cstddef>
#include <utility>

#include "base/encoding.h"
#include "crypto/digest.h"
#include "s3/ops/lock_headers.h"

namespace hamster::s3client {

using runtime::Task;
using runtime::Time;

namespace {

constexpr std::size_t kMaxAnswerBytes = 256U << 10U;  // a proxy may answer with a whole page

}  // namespace

Client::Client(runtime::World* world, Store store, http::ClientOptions options)
    : world_(world), store_(std::move(store)), http_(world, std::move(options)) {}

Task<Outcome<std::string>> Client::ask(Call call, Time deadline) {
    http::Request request;
    request.url.origin = store_.origin;
    s3::RequestHead head;
    head.method = call.method;
    head.raw_path = "/";
    if (store_.is_virtual_hosted) {
        request.url.origin.host = call.bucket + "." + store_.origin.host;
    } else {
        head.raw_path += base::uri_encode(call.bucket, false) + (call.key.empty() ? "" : "/");
    }
    head.raw_path += base::uri_encode(call.key, true);
    head.query = std::move(call.query);
    head.headers = std::move(call.headers);
    head.headers.push_back({"host", request.url.origin.host_header()});
    s3::sign_request(head, store_.identity, world_->clock.unix_ms(), call.body_hash);

    request.method = call.method;
    request.url.target = s3::target_of(head);
    for (s3::Header& header : head.headers) {
        if (header.name == "host") continue;
        request.headers.emplace_back(std::move(header.name), std::move(header.value));
    }
    request.body = std::move(call.body);
    request.is_repeatable = true;
    request.deadline = deadline;
    auto answer = co_await http_.ask(std::move(request), kMaxAnswerBytes);
    if (!answer) co_return std::unexpected(Failure{.message = answer.error().context});
    if (answer->head.status / 100 != 2) {
        co_return std::unexpected(failure_in(answer->head, answer->body));
    }
    co_return std::move(answer->body);
}

Task<Outcome<>> Client::put(Put put, Time deadline) {
    Call call{.method = "PUT",
              .bucket = std::move(put.bucket),
              .key = std::move(put.key),
              .body = std::move(put.body)};
    auto hash = [&call] {
        call.body_hash = s3::sha256_hex(call.body);
        return crypto::md5(base::as_bytes(call.body));
    };
    const std::string md5 =
        co_await runtime::run_blocking(&world_->pool, hash, runtime::WorkKind::kComputes);
    // Object lock demands this header.
    call.headers.push_back({"content-md5", base::base64_encode(base::as_bytes(md5))});
    if (!put.content_type.empty()) call.headers.push_back({"content-type", put.content_type});
    if (put.only_if_new) call.headers.push_back({"if-none-match", "*"});
    if (put.retention) {
        call.headers.push_back(
            {"x-amz-object-lock-mode", std::string(s3::ops::name_of(put.retention->mode()))});
        call.headers.push_back(
            {"x-amz-object-lock-retain-until-date", base::iso8601(put.retention->until_ms())});
    }
    auto answer = co_await ask(std::move(call), deadline);
    CO_TRY(answer);
    co_return Outcome<>();
}

Task<Outcome<std::optional<proto::ObjectLock>>> Client::lock_of(std::string bucket, Time deadline) {
    Call call{.bucket = std::move(bucket)};
    call.query = {{"object-lock", "", false}};
    auto body = co_await ask(std::move(call), deadline);
    if (!body && body.error().code.starts_with("ObjectLockConfigurationNotFound")) {
        co_return std::nullopt;
    }
    CO_TRY(body);
    co_return lock_in(*body);
}

}  // namespace hamster::s3client
