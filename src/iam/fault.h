// The errors of IAM and STS. Pure.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "s3/wire/error.h"

namespace hamster::iam {

struct FaultCode {
    std::string_view name;
    int status;
};
inline constexpr FaultCode kAccessDenied{"AccessDenied", 403};
inline constexpr FaultCode kDeleteConflict{"DeleteConflict", 409};
inline constexpr FaultCode kEntityAlreadyExists{"EntityAlreadyExists", 409};
inline constexpr FaultCode kExpiredIdentityToken{"ExpiredTokenException", 400};
inline constexpr FaultCode kIdpCommunicationError{"IDPCommunicationError", 400};
inline constexpr FaultCode kInvalidAction{"InvalidAction", 400};
inline constexpr FaultCode kInvalidClientTokenId{"InvalidClientTokenId", 403};
inline constexpr FaultCode kInvalidIdentityToken{"InvalidIdentityToken", 400};
inline constexpr FaultCode kInvalidInput{"InvalidInput", 400};
inline constexpr FaultCode kLimitExceeded{"LimitExceeded", 409};
inline constexpr FaultCode kMalformedPolicyDocument{"MalformedPolicyDocument", 400};
inline constexpr FaultCode kMissingAuthenticationToken{"MissingAuthenticationToken", 403};
inline constexpr FaultCode kNoSuchEntity{"NoSuchEntity", 404};
inline constexpr FaultCode kNotImplemented{"NotImplemented", 501};
inline constexpr FaultCode kSignatureDoesNotMatch{"SignatureDoesNotMatch", 403};
inline constexpr FaultCode kThrottling{"Throttling", 400};
inline constexpr FaultCode kValidationError{"ValidationError", 400};

struct Fault {
    Fault(FaultCode what, std::string text) : code(what), message(std::move(text)) {}
    // Implicit, so that TRY passes on what the rooms below fail with.
    Fault(const s3::S3Error& error);
    Fault(const Error& error);
    // For the command line.
    [[nodiscard]] Error as_error() const;
    // For who sends `code` to a client: a 500 does not say its cause, so the log must.
    void log_if_internal() const;

    FaultCode code;
    std::string message;
    std::optional<Error> cause;                // never told to a client
    std::shared_ptr<const s3::Reason> reason;  // for the trace; the same
};

template <class T = void>
using Outcome = std::expected<T, Fault>;

std::unexpected<Fault> refuse(FaultCode code, std::string message);
// Whether as_error() has made it of AccessDenied: the caller lacks a right. Other errors with
// kDenied say that this node was refused somewhere.
bool is_access_denied(const Error& error);

}  // namespace hamster::iam
