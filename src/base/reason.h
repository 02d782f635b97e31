// Why an operation has failed, where a caller or an operator must tell apart errors that have the
// same code. A reason is not stored, and its number is not sent.
#pragma once

#include <cstdint>

#include "base/result.h"

namespace hamster::base {

enum class Reason : std::uint8_t {
    kNone,
};

}  // namespace hamster::base
