// Which function performs which action.
#pragma once

#include "s3/front/action.h"
#include "s3/front/context.h"

namespace hamster::s3::ops {

// Every action has one.
Handler handler_of(Action action);

}  // namespace hamster::s3::ops
