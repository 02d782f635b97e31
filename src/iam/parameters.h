// Refuses the parameters that would be dropped although they may limit what is done: to go on would
// allow more than was asked for. Pure.
#pragma once

#include <span>
#include <string_view>

#include "iam/operations.h"

namespace hamster::iam {

// An operation that makes a key takes only its own parameters, another change those of any
// operation of IAM, and a read all.
bool takes_parameter(const Operation& operation, std::string_view name);

// NotImplemented or ValidationError.
Outcome<> check_parameters(const Operation& operation, std::span<const s3::QueryParam> parameters);

}  // namespace hamster::iam
