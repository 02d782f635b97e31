// The errors of the S3 API, and S3Result, which every handler returns. Each ErrorCode has one name,
// HTTP status and default message ("List of error codes" in the S3 API reference). refuse() creates
// an error, and from_error() maps a failure of the node to one.
#pragma once

#include <cstdint>
#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"

namespace hamster::s3 {

// Each code has a row in the table in error.cc. Add codes as operations need them.
enum class ErrorCode : std::uint8_t {
    kAccessDenied,
    kAuthorizationHeaderMalformed,
    kAuthorizationQueryParametersError,
    kBadDigest,
    kBucketAlreadyExists,
    kBucketAlreadyOwnedByYou,
    kBucketNotEmpty,
    kConditionalRequestConflict,
    kEntityTooLarge,
    kEntityTooSmall,
    kExpiredToken,
    kIllegalLocationConstraint,
    kIllegalVersioningConfiguration,
    kIncompleteBody,
    kInsufficientStorage,
    kInternalError,
    kInvalidAccessKeyId,
    kInvalidArgument,
    kInvalidBucketName,
    kInvalidBucketOwner,
    kInvalidDigest,
    kInvalidEncryptionAlgorithm,
    kInvalidLocationConstraint,
    kInvalidPart,
    kInvalidPartNumber,
    kInvalidPartOrder,
    kInvalidPolicyDocument,
    kInvalidRange,
    kInvalidRequest,
    kInvalidStorageClass,
    kInvalidTag,
    kInvalidUri,
    kKeyTooLong,
    kMalformedPostRequest,
    kMalformedXml,
    kMetadataTooLarge,
    kMethodNotAllowed,
    kMissingContentLength,
    kMissingRequestBody,
    kMissingSecurityHeader,
    kNoSuchBucket,
    kNoSuchKey,
    kNoSuchUpload,
    kNoSuchVersion,
    kNotImplemented,
    kNotModified,
    kPreconditionFailed,
    kQuotaExceeded,
    kSiteReadOnly,
    kRequestHeaderSectionTooLarge,
    kRequestTimeTooSkewed,
    kRequestTimeout,
    kSignatureDoesNotMatch,
    kSlowDown,
    kServiceUnavailable,
    kTooManyBuckets,
    kUnexpectedContent,
    kXAmzContentChecksumMismatch,
    kXAmzContentSha256Mismatch,
    kEntityTooManyParts,
    kInvalidObjectState,
    kMalformedTrailer,
    kUnsignedTrailer,
    kNoSuchTagSet,
    kAccessControlListNotSupported,
    kBadRequest,  // the request is not valid HTTP, or breaks the parser's stricter rules
    kInvalidToken,
    kAccessForbidden,
    kMaxPostPreDataLengthExceeded,
    kMetadataConfigurationNotFound,
    kNoSuchBucketPolicy,
    kNoSuchConfiguration,
    kNoSuchCorsConfiguration,
    kNoSuchEncryptionConfiguration,
    kNoSuchLifecycleConfiguration,
    kNoSuchWebsiteConfiguration,
    kObjectLockConfigurationNotFound,
    kInvalidBucketState,
    kNoSuchObjectLockConfiguration,
    kReplicationConfigurationNotFound,
    kKmsDisabled,
    kKmsNotFound,
    kMalformedPolicy,
    kNoSuchPublicAccessBlock,
    kNoSuchOwnershipControls,
    kAclWithOwnerEnforced,
    kMalformedAcl,
    kUnresolvableGrant,
};

struct ErrorRow {
    ErrorCode code;
    std::string_view name;  // as in <Code>
    int status;
    std::string_view message;
};
const ErrorRow& row_of(ErrorCode code);

struct Reason;  // s3/trace/reason.h

// What a handler fails with. `message` replaces the table's when not empty; `details` are extra
// elements of the XML (ArgumentName, ...), `headers` extra headers.
struct S3Error {
    ErrorCode code;
    std::string message;
    std::vector<std::pair<std::string, std::string>> details;
    std::vector<std::pair<std::string, std::string>> headers;
    std::shared_ptr<const Reason> reason = nullptr;  // for the trace; never sent
};

template <class T = void>
using S3Result = std::expected<T, S3Error>;

// Marked cold, so that the compiler moves error paths out of the hot code.
[[gnu::cold]] std::unexpected<S3Error> refuse(ErrorCode code, std::string message = {});
// Maps a failure of the node to an S3 error. kNoSpace becomes InsufficientStorage, kUnavailable
// SlowDown or ServiceUnavailable, kTimeout RequestTimeout, and kClosed IncompleteBody. An
// unexpected failure becomes InternalError, and is logged with its context, which never reaches the
// client.
[[gnu::cold]] S3Error from_error(const Error& error);

}  // namespace hamster::s3
