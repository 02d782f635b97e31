// The error type of the IAM and STS APIs. A Fault has one of AWS's error codes, its HTTP status,
// and a message for the client; Outcome<T> is either a T or a Fault. A Fault converts from the
// errors of lower modules, and back to an Error for the admin API and the command line.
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
    // Implicit, so that TRY propagates the errors of lower modules.
    Fault(const s3::S3Error& error);
    Fault(const Error& error);
    // Converts the fault for the admin API and the command line.
    [[nodiscard]] Error as_error() const;
    // Call it when sending the fault to a client: a 500 response does not give its cause, so the
    // log must.
    void log_if_internal() const;

    FaultCode code;
    std::string message;
    std::optional<Error> cause;  // never told to a client
    // For the request trace. It is never sent to the client either.
    std::shared_ptr<const s3::Reason> reason;
};

template <class T = void>
using Outcome = std::expected<T, Fault>;

std::unexpected<Fault> refuse(FaultCode code, std::string message);
// Whether as_error() made this error from AccessDenied, so the caller lacks a permission. Other
// errors with kDenied mean that this node itself was refused somewhere.
bool is_access_denied(const Error& error);

}  // namespace hamster::iam
