// Sizes and durations for people, under their short names.
#pragma once

#include "base/units.h"

namespace hamster::cli {

using base::bytes_text;
using base::duration_text;

}  // namespace hamster::cli
