#include "iam/fault.h"

#include <utility>

namespace hamster::iam {

namespace {
constexpr std::string_view kNotAllowed = "not allowed: ";
}  // namespace

Fault::Fault(const s3::S3Error& error)
    : code{row_of(error.code).name, row_of(error.code).status},
      message(error.message.empty() ? std::string(row_of(error.code).message) : error.message),
      reason(error.reason) {
    using enum s3::ErrorCode;
    if (error.code == kInvalidAccessKeyId || error.code == kInvalidToken) {
        code = kInvalidClientTokenId;
        message = "The security token included in the request is invalid.";
    }
    if (error.code == kExpiredToken) code.status = 403;
    if (error.code == kInvalidUri) {
        code = kValidationError;
        message = "A parameter has a wrong escape, or is not UTF-8.";
    }
}

Fault::Fault(const Error& error) : Fault(s3::from_error(error)) { cause = error; }

Error Fault::as_error() const {
    if (cause) return *cause;
    if (code.name == kAccessDenied.name) return {Code::kDenied, std::string(kNotAllowed) + message};
    if (code.status == 404) return {Code::kNotFound, message};
    return {code.status == 409 ? Code::kPrecondition : Code::kInvalid, message};
}

std::unexpected<Fault> refuse(FaultCode code, std::string message) {
    return std::unexpected(Fault(code, std::move(message)));
}

bool is_access_denied(const Error& error) {
    return error.code == Code::kDenied && error.context.starts_with(kNotAllowed);
}

}  // namespace hamster::iam
