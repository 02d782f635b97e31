// Rejects IAM and STS requests with parameters that Hamster does not implement or know. Such a
// parameter, for example PermissionsBoundary, may be meant to restrict the result, so ignoring it
// would grant more than the caller asked for. perform() checks every request with it. No I/O.
#pragma once

#include <span>
#include <string_view>

#include "iam/operations.h"

namespace hamster::iam {

// An operation that creates a key accepts only its own parameters. Any other change accepts those
// of any IAM operation, and a read accepts all.
bool takes_parameter(const Operation& operation, std::string_view name);

// Fails with NotImplemented or ValidationError if the operation does not take one of the
// parameters.
Outcome<> check_parameters(const Operation& operation, std::span<const s3::QueryParam> parameters);

}  // namespace hamster::iam
