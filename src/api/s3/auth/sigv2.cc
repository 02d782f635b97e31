#include "s3/auth/sigv2.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>

#include "base/dates.h"
#include "base/encoding.h"
#include "crypto/digest.h"
#include "s3/auth/auth_header.h"

namespace hamster::s3 {

namespace {

constexpr std::string_view kScheme = "AWS ";
constexpr std::size_t kSignatureBytes = 20;

// Query keys that are signed: those of "Signing and authenticating REST requests (AWS signature
// version 2)", and what AWS's own clients and minio-go added later.
constexpr std::array<std::string_view, 38> kSigned = {
    "accelerate",
    "acl",
    "analytics",
    "cors",
    "defaultObjectAcl",
    "delete",
    "encryption",
    "inventory",
    "legal-hold",
    "lifecycle",
    "location",
    "logging",
    "metrics",
    "notification",
    "object-lock",
    "partNumber",
    "policy",
    "replication",
    "requestPayment",
    "response-cache-control",
    "response-content-disposition",
    "response-content-encoding",
    "response-content-language",
    "response-content-type",
    "response-expires",
    "restore",
    "retention",
    "select",
    "select-type",
    "storageClass",
    "tagging",
    "torrent",
    "uploadId",
    "uploads",
    "versionId",
    "versioning",
    "versions",
    "website",
};
static_assert(std::ranges::is_sorted(kSigned));

bool is_signed(std::string_view name) { return std::ranges::binary_search(kSigned, name); }

bool is_good_signature(std::string_view text) {
    const auto raw = base::base64_decode(text);
    return raw && raw->size() == kSignatureBytes;
}

std::string headers_to_sign(const RequestHead& head) {
    std::map<std::string_view, std::string_view> sorted;
    for (const Header& header : head.headers) {
        if (header.name.starts_with("x-amz-")) sorted.emplace(header.name, header.value);
    }
    std::string out;
    for (const auto& [name, value] : sorted) {
        out.append(name).append(":").append(value).append("\n");
    }
    return out;
}

// minio-go does not sign this sub-resource. Added to an overheard request, it gains little: a read
// of the default retention, or a write of a body whose MD5 is signed (docs/adr/0005).
bool may_omit(const RequestHead& head, const ParsedSignatureV2& claim, std::string_view name) {
    return name == "object-lock" && !claim.presigned &&
           (head.method == "GET" || !head.header("content-md5").value_or("").empty());
}

// Programs in Go send an empty value with an equals sign and sign it without one.
enum class Spelling : std::uint8_t { kAsSent, kOfGo };

std::string query_to_sign(const RequestHead& head, const ParsedSignatureV2& claim,
                          Spelling spelling) {
    const bool is_go = spelling == Spelling::kOfGo;
    std::vector<std::pair<std::string_view, std::string>> params;
    for (const QueryParam& param : head.query) {
        if (!is_signed(param.name) || (is_go && may_omit(head, claim, param.name))) continue;
        const bool has_equals = is_go ? !param.value.empty() : param.has_value;
        params.emplace_back(param.name, has_equals ? param.name + "=" + param.value : param.name);
    }
    std::ranges::sort(params);
    std::string out;
    for (const auto& [name, text] : params) {
        out += out.empty() ? '?' : '&';
        out += text;
    }
    return out;
}

std::vector<std::string> resources_to_sign(const RequestHead& head, const ParsedSignatureV2& claim,
                                           std::string_view host_bucket) {
    std::string path = head.raw_path;
    if (!host_bucket.empty()) path.insert(0, "/" + std::string(host_bucket));
    const bool is_bucket = path.find('/', 1) == std::string::npos && path.size() > 1;
    std::vector<std::string> out;
    for (const Spelling spelling : {Spelling::kAsSent, Spelling::kOfGo}) {
        const std::string query = query_to_sign(head, claim, spelling);
        if (!out.empty() && out.front() == path + query) break;
        out.push_back(path + query);
        if (is_bucket) out.push_back(path + "/" + query);
    }
    return out;
}

}  // namespace

bool is_presigned_v2(const RequestHead& head) {
    return head.has_param("AWSAccessKeyId") || head.has_param("Signature");
}

bool is_authorization_v2(std::string_view value) { return value.starts_with(kScheme); }

bool is_signature_v2_param(std::string_view name) {
    static constexpr std::array<std::string_view, 3> kNames = {"AWSAccessKeyId", "Signature",
                                                               "Expires"};
    return std::ranges::find(kNames, name) != kNames.end();
}

S3Result<ParsedSignatureV2> parse_presigned_v2(const RequestHead& head) {
    const auto key = head.param("AWSAccessKeyId");
    const auto signature = head.param("Signature");
    const auto expires = head.param("Expires");
    if (!key || !signature || !expires) {
        return refuse(ErrorCode::kAccessDenied,
                      "Query-string authentication requires the Signature, Expires and "
                      "AWSAccessKeyId parameters");
    }
    const auto seconds = base::parse_u64(*expires);
    if (!seconds || *seconds > UINT32_MAX) {
        return refuse(ErrorCode::kAccessDenied,
                      "Invalid date (should be seconds since epoch): " + std::string(*expires));
    }
    if (!is_good_signature(*signature)) return refuse(ErrorCode::kSignatureDoesNotMatch);
    ParsedSignatureV2 claim;
    claim.access_key_id = *key;
    claim.signature = *signature;
    claim.presigned = true;
    claim.date = *expires;
    claim.expires_ms = *seconds * 1000;
    return claim;
}

S3Result<ParsedSignatureV2> parse_authorization_v2(const RequestHead& head) {
    std::string_view value = head.header("authorization").value_or("");
    value.remove_prefix(std::min(kScheme.size(), value.size()));
    const std::size_t colon = value.rfind(':');
    if (colon == std::string_view::npos || colon == 0 || colon > kMaxAccessKeyBytes ||
        !is_good_signature(value.substr(colon + 1))) {
        return refuse(ErrorCode::kInvalidArgument,
                      "AWS authorization header is invalid.  Expected AwsAccessKeyId:signature");
    }
    ParsedSignatureV2 claim;
    claim.access_key_id = value.substr(0, colon);
    claim.signature = value.substr(colon + 1);
    // x-amz-date is signed among the other x-amz- headers, and the line of the date stays empty.
    const auto amz_date = head.header("x-amz-date");
    const auto date = amz_date ? amz_date : head.header("date");
    const auto ms = base::parse_date(date.value_or(""));
    if (!ms) {
        return refuse(ErrorCode::kAccessDenied,
                      "AWS authentication requires a valid Date or x-amz-date header");
    }
    claim.signed_ms = *ms;
    if (!amz_date) claim.date = *date;
    return claim;
}

std::vector<std::string> strings_to_sign_v2(const RequestHead& head, const ParsedSignatureV2& claim,
                                            std::string_view host_bucket) {
    std::string start = head.method + "\n";
    start.append(head.header("content-md5").value_or("")).append("\n");
    start.append(head.header("content-type").value_or("")).append("\n");
    const std::string headers = headers_to_sign(head);
    // Beside x-amz-date, minio-go and rclone sign the Date header all the same.
    const auto other_date = claim.date.empty() ? head.header("date") : std::nullopt;
    std::vector<std::string> out;
    for (const std::string& resource : resources_to_sign(head, claim, host_bucket)) {
        const std::string rest = "\n" + headers + resource;
        out.push_back(start + claim.date + rest);
        if (other_date) out.push_back(start + std::string(*other_date) + rest);
    }
    return out;
}

std::unexpected<S3Error> refuse_v2() {
    return refuse(ErrorCode::kInvalidRequest,
                  "The authorization mechanism you have provided is not supported. Please use "
                  "AWS4-HMAC-SHA256.");
}

bool covers_v2(std::string_view subresource) {
    return subresource.empty() || is_signed(subresource);
}

std::string sign_v2(std::string_view secret, std::string_view text) {
    return base::base64_encode(
        base::as_bytes(crypto::hmac_sha1(base::as_bytes(secret), base::as_bytes(text))));
}

}  // namespace hamster::s3
