// Builds the error for an invalid policy document. It maps each kind of defect to the error code
// and message that AWS returns for it. These differ between S3, for bucket policies, and IAM, for
// all others. The policy parser and its checks use it.
#pragma once

#include <cstdint>
#include <string_view>

#include "access/policy.h"

namespace hamster::access {

enum class PolicyDefect : std::uint8_t {
    kNoObject,
    kNoJson,
    kSyntax,
    kUnknownElement,
    kTwice,
    kVersion,
    kNoStatement,
    kEmptyStatement,
    kSidTwice,
    kNoEffect,
    kEffect,
    kNoPrincipal,
    kForbidden,  // an element that this kind of policy must not have
    kHasPrincipal,
    kPrincipal,
    kNotPrincipalAllows,
    kNoAction,
    kAction,
    kTrustAction,
    kNoResource,
    kResource,
    kNotApplicable,
    kOperator,
    kKey,
    kKeyNotSent,
    kAddress,
    kValue,
    kTooLong,
};

// `subject` is the element or value that AWS's message quotes. `what` is our own explanation,
// without the line number.
std::unexpected<PolicyError> refuse(PolicyKind kind, PolicyDefect fault, Line line,
                                    std::string_view what, std::string_view subject = {});

}  // namespace hamster::access
