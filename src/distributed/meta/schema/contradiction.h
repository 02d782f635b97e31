// The error for a row of the metadata that cannot be parsed, or that is inconsistent with another
// row (docs/adr/0018). Commands and queries give the same one.
#pragma once

#include <expected>
#include <string_view>

#include "base/result.h"

namespace hamster::meta {

std::unexpected<Error> contradiction_in(std::string_view row);

}  // namespace hamster::meta
