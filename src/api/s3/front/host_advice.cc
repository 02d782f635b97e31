#include "s3/front/host_advice.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "s3/front/bucket_name.h"
#include "s3/front/forwarded.h"
#include "s3/front/operations.h"
#include "s3/front/route.h"

namespace hamster::s3 {

namespace {

// What Host would be without the bucket in front of it; empty when it can have none.
std::string_view parent_of_host(std::string_view host) {
    host = host.substr(0, host.rfind(':'));
    const std::size_t dot = host.find('.');
    const bool is_name = dot != std::string_view::npos &&
                         std::ranges::any_of(host, [](char c) { return c >= 'a' && c <= 'z'; });
    return is_name ? host.substr(dot + 1) : std::string_view();
}

// A name that the operator has given the server does not, and neither does one like nas.local.
bool may_begin_with_bucket(const RequestHead& head, const Settings& settings) {
    const std::string host = domain_of(head.header("host").value_or(""));
    return parent_of_host(host).contains('.') && host != settings.public_host &&
           host != domain_above(host, settings.domain) &&
           is_valid_new_bucket_name(std::string_view(host).substr(0, host.find('.')));
}

// In path style, the upload of a key without a slash is read as a request about a bucket.
bool may_be_misread_upload(const RequestHead& head, ErrorCode code) {
    constexpr std::array kOfCreateBucket = {ErrorCode::kMalformedXml, ErrorCode::kAccessDenied,
                                            ErrorCode::kInvalidRequest,
                                            ErrorCode::kInvalidArgument};
    const auto meant = route(head, Level::kBucket);
    if (!meant) {
        // InvalidRequest from the router has the advice already.
        return code == meant.error().code && code != ErrorCode::kInvalidRequest &&
               (head.has_param("uploads") || head.has_param("uploadId"));
    }
    return (*meant)->name == "CreateBucket" &&
           (head.chunked || head.content_length.value_or(0) > 0) &&
           std::ranges::contains(kOfCreateBucket, code);
}

void append_advice(std::string_view advice, S3Error* error) {
    if (error->message.empty()) error->message = row_of(error->code).message;
    if (!error->message.ends_with('.')) error->message += '.';
    error->message += advice;
}

}  // namespace

std::string advice_on_bucket_host(const RequestHead& head, const Settings& settings) {
    const std::string_view host = head.header("host").value_or("");
    return fmt::format(
        " Its name is taken from the host. If clients put the bucket in the path there, start the "
        "server with -public-url {}://{} (MINIO_SERVER_URL), or with -domain {}.",
        is_encrypted(head, settings.proxies) ? "https" : "http", host, domain_of(host));
}

std::string advice_on_path_style(const RequestHead& head) {
    const std::string_view parent = parent_of_host(head.header("host").value_or(""));
    return fmt::format(
        " If the bucket is in the host name, start the server with -domain {}, or have the client "
        "use path style.",
        parent.empty() ? "and the name that comes after it" : parent);
}

void advise_on_style(const RequestHead& head, const Settings& settings, Level level,
                     S3Error* error) {
    const bool is_of_name =
        error->code == ErrorCode::kNoSuchBucket || error->code == ErrorCode::kInvalidBucketName;
    if (!is_of_name && level != Level::kBucket) return;
    if (!bucket_of_host(head, settings.domain, settings.public_host).empty()) {
        if (is_of_name) append_advice(advice_on_bucket_host(head, settings), error);
    } else if (may_begin_with_bucket(head, settings) &&
               (is_of_name || may_be_misread_upload(head, error->code))) {
        append_advice(advice_on_path_style(head), error);
    }
}

}  // namespace hamster::s3
