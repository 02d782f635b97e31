#include "s3/front/amz_headers.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "s3/front/operations.h"
#include "s3/minio/extensions.h"

namespace hamster::s3 {

namespace {

enum class Rule : std::uint8_t {
    kUsed,        // by the operations that have it
    kIgnored,     // there is nothing here that it could change
    kAcl,         // used by operations with an ACL; others accept only a value without effect
    kGrant,       // used by operations with an ACL; others reject it
    kEncryption,  // used by operations that create an object or a part; others reject it
    kNotOffered,  // not implemented, and must not be ignored
};

struct Row {
    std::string_view name;  // with * at its end: all that begin so
    Rule rule;
    std::string_view value = {};  // the one value that has no effect, and so is accepted
};

// The first matching row counts. The headers of every request come first, for speed.
constexpr std::array kRows = {
    Row{"x-amz-content-sha256", Rule::kUsed},
    Row{"x-amz-date", Rule::kUsed},
    Row{"x-amz-meta-*", Rule::kUsed},
    Row{"x-amz-acl", Rule::kAcl},
    Row{"x-amz-grant-*", Rule::kGrant},
    Row{"x-amz-checksum-algorithm", Rule::kUsed},
    Row{"x-amz-checksum-mode", Rule::kUsed},
    Row{"x-amz-checksum-type", Rule::kUsed},
    Row{"x-amz-checksum-*", Rule::kUsed},  // body_verifier.cc rejects an unknown algorithm
    Row{"x-amz-sdk-checksum-algorithm", Rule::kUsed},
    Row{"x-amz-copy-source", Rule::kUsed},
    Row{"x-amz-copy-source-if-match", Rule::kUsed},
    Row{"x-amz-copy-source-if-modified-since", Rule::kUsed},
    Row{"x-amz-copy-source-if-none-match", Rule::kUsed},
    Row{"x-amz-copy-source-if-unmodified-since", Rule::kUsed},
    Row{"x-amz-copy-source-range", Rule::kUsed},
    Row{"x-amz-decoded-content-length", Rule::kUsed},
    Row{"x-amz-expected-bucket-owner", Rule::kUsed},
    Row{"x-amz-source-expected-bucket-owner", Rule::kUsed},
    Row{"x-amz-if-match-last-modified-time", Rule::kUsed},
    Row{"x-amz-if-match-size", Rule::kUsed},
    Row{"x-amz-max-parts", Rule::kUsed},
    Row{"x-amz-metadata-directive", Rule::kUsed},
    Row{"x-amz-mp-object-size", Rule::kUsed},
    Row{"x-amz-object-attributes", Rule::kUsed},
    Row{"x-amz-part-number-marker", Rule::kUsed},
    Row{"x-amz-skip-destination-validation", Rule::kUsed},
    Row{"x-amz-storage-class", Rule::kUsed},
    Row{"x-amz-tagging", Rule::kUsed},
    Row{"x-amz-tagging-directive", Rule::kUsed},
    Row{"x-amz-trailer", Rule::kUsed},
    Row{"x-amz-website-redirect-location", Rule::kUsed},
    Row{"x-amz-bypass-governance-retention", Rule::kUsed},
    Row{"x-amz-bucket-object-lock-enabled", Rule::kUsed},
    Row{"x-amz-object-lock-legal-hold", Rule::kUsed},
    Row{"x-amz-object-lock-mode", Rule::kUsed},
    Row{"x-amz-object-lock-retain-until-date", Rule::kUsed},
    Row{"x-amz-server-side-encryption", Rule::kEncryption},
    Row{"x-amz-server-side-encryption-aws-kms-key-id", Rule::kEncryption},
    Row{"x-amz-server-side-encryption-bucket-key-enabled", Rule::kEncryption},
    Row{"x-amz-server-side-encryption-context", Rule::kEncryption},
    Row{"x-amz-server-side-encryption-customer-*", Rule::kUsed},
    Row{"x-amz-copy-source-server-side-encryption-customer-*", Rule::kUsed},
    Row{"x-amz-mfa", Rule::kIgnored},  // no delete asks for it
    Row{"x-amz-confirm-remove-self-bucket-access", Rule::kIgnored},
    Row{"x-amz-object-annotation-directive", Rule::kIgnored},  // no object has annotations
    Row{"x-amz-object-ownership", Rule::kUsed},
    Row{"x-amz-security-token", Rule::kUsed},
    Row{"x-amz-transition-default-minimum-object-size", Rule::kUsed},
    Row{"x-amz-hamster-*", Rule::kUsed},
    Row{"x-amz-optional-object-attributes", Rule::kIgnored},  // no object is being restored
    Row{"x-amz-replication-status", Rule::kIgnored},          // s3/minio/extensions.h judges it
    Row{"x-amz-rdma-token", Rule::kIgnored},                  // the same
    Row{"x-amz-bucket-namespace", Rule::kNotOffered, "global"},
    Row{"x-amz-write-offset-bytes", Rule::kNotOffered},
};

// An unknown header whose name contains one of these words is rejected.
constexpr std::array<std::string_view, 10> kMeaningful = {
    "encryption", "lock", "hold", "retention", "retain", "acl", "grant", "-if-", "owner", "offset"};

bool fits(const Row& row, std::string_view name) {
    if (!row.name.ends_with('*')) return row.name == name;
    return name.starts_with(row.name.substr(0, row.name.size() - 1));
}

bool sounds_meaningful(std::string_view name) {
    return std::ranges::any_of(kMeaningful,
                               [name](std::string_view word) { return name.contains(word); });
}

Rule rule_of(const Header& header) {
    for (const Row& row : kRows) {
        if (!fits(row, header.name)) continue;
        return !row.value.empty() && row.value == header.value ? Rule::kIgnored : row.rule;
    }
    return sounds_meaningful(header.name) ? Rule::kNotOffered : Rule::kIgnored;
}

bool is_plain_acl(std::string_view value) {
    return value == "private" || value == "bucket-owner-full-control";
}

// The headers of a request that continues an upload are compared with the upload:
// s3/ops/multipart/repeated_headers.h.
bool takes_acl(const Operation& operation) {
    return operation.has(ConditionKeys::kAclHeaders) || operation.has(Traits::kContinuesUpload);
}

S3Result<> check_header(const Header& header, const Operation& operation) {
    switch (rule_of(header)) {
        case Rule::kUsed:
        case Rule::kIgnored:
            return {};
        case Rule::kAcl:
            if (takes_acl(operation)) return {};
            if (is_plain_acl(header.value)) return {};
            return refuse(ErrorCode::kAccessControlListNotSupported);
        case Rule::kGrant:
            if (takes_acl(operation)) return {};
            return refuse(ErrorCode::kAccessControlListNotSupported);
        case Rule::kEncryption:
            if (operation.has(Traits::kDescribesObject | Traits::kContinuesUpload)) return {};
            return std::unexpected(
                S3Error{ErrorCode::kInvalidArgument,
                        header.name + " header is not supported for this operation.",
                        {{"ArgumentName", header.name}, {"ArgumentValue", header.value}},
                        {}});
        case Rule::kNotOffered:
            break;
    }
    S3Error error{ErrorCode::kNotImplemented, {}, {}, {}};
    error.details.emplace_back("Header", header.name);
    return std::unexpected(std::move(error));
}

}  // namespace

void drop_blank_settings(RequestHead& head) {
    std::erase_if(head.headers, [](const Header& header) {
        if (!header.value.empty()) return false;
        const Rule rule = rule_of(header);
        return rule == Rule::kAcl || rule == Rule::kGrant || header.name == "x-amz-storage-class";
    });
}

S3Result<> check_headers(const RequestHead& head, const Operation& operation) {
    for (const Header& header : head.headers) {
        TRY(check_minio_header(header, head, operation));
        if (!header.name.starts_with("x-amz-")) continue;
        TRY(check_header(header, operation));
    }
    return {};
}

bool is_foreign_amz_header(std::string_view name) {
    return name.starts_with("x-amz-") && !sounds_meaningful(name) &&
           std::ranges::none_of(kRows, [name](const Row& row) { return fits(row, name); });
}

}  // namespace hamster::s3
