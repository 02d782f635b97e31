#include "bench/request.h"

#include <algorithm>
#include <charconv>

#include "base/assert.h"
#include "base/encoding.h"

namespace hamster::bench {

namespace {

constexpr std::string_view kSignedHeaders = "host;x-amz-content-sha256;x-amz-date";
constexpr std::string_view kSignedWithMd5 = "content-md5;host;x-amz-content-sha256;x-amz-date";

void append_number(std::string* out, std::uint64_t n) {
    char digits[20];
    const auto end = std::to_chars(digits, digits + sizeof(digits), n).ptr;
    out->append(digits, end);
}

}  // namespace

std::string_view name_of(Op op) {
    constexpr std::string_view kNames[kOps] = {"PUT", "GET", "STAT", "DELETE", "LIST", "ADMIN"};
    return kNames[static_cast<std::size_t>(op)];
}

Signer::Signer(const Options& options)
    : identity_{options.access_key_id, options.secret, options.region},
      host_(options.endpoint.host_header()) {}

void Signer::tell_time(std::uint64_t unix_ms) {
    if (key_ && unix_ms / 1000 == second_) return;
    second_ = unix_ms / 1000;
    date_ = base::amz_date(unix_ms);
    scope_ = {date_.substr(0, 8), identity_.region};
    credential_ = identity_.access_key_id + "/" + scope_.text();
    key_.emplace(identity_.secret, scope_);
}

void Signer::append_head(std::string* out, const Request& request, std::string_view payload_hash,
                         std::uint64_t unix_ms) {
    s3::append_all(*out, {request.method, " ", request.path, request.query.empty() ? "" : "?",
                          request.query, " HTTP/1.1\r\nhost: ", host_});
    const std::uint64_t length = request.sends_object + request.body.size();
    if (length > 0 || request.method == "PUT" || request.method == "POST") {
        *out += "\r\ncontent-length: ";
        append_number(out, length);
    }
    if (!request.content_md5.empty()) {
        *out += "\r\ncontent-md5: ";
        *out += request.content_md5;
    }
    if (request.expects_continue) *out += "\r\nexpect: 100-continue";
    if (!identity_.access_key_id.empty()) {
        tell_time(unix_ms);
        append_signature(out, request, payload_hash);
    }
    *out += "\r\n\r\n";
}

void Signer::append_signature(std::string* out, const Request& request,
                              std::string_view payload_hash) {
    const bool has_md5 = !request.content_md5.empty();
    const std::string_view names = has_md5 ? kSignedWithMd5 : kSignedHeaders;
    canonical_.clear();
    s3::append_all(canonical_, {request.method, "\n", request.path, "\n", request.query});
    if (has_md5) s3::append_all(canonical_, {"\ncontent-md5:", request.content_md5});
    s3::append_all(canonical_, {"\nhost:", host_, "\nx-amz-content-sha256:", payload_hash,
                                "\nx-amz-date:", date_, "\n\n", names, "\n", payload_hash});
    HAMSTER_ASSERT(key_.has_value());
    const std::string signature = key_->sign(s3::string_to_sign(date_, scope_, canonical_));
    s3::append_all(*out, {"\r\nx-amz-content-sha256: ", payload_hash, "\r\nx-amz-date: ", date_,
                          "\r\nauthorization: ", s3::kAlgorithm, " Credential=", credential_,
                          ", SignedHeaders=", names, ", Signature=", signature});
}

}  // namespace hamster::bench
