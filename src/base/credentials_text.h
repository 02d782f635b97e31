// Takes signatures, tokens and keys out of what a request has sent, before it reaches a log, an
// audit file or a trace. A link that was escaped once too often has them in its path, and errors
// quote what was sent. Pure.
#pragma once

#include <string>
#include <string_view>

namespace hamster::base {

// Each such value becomes "[hidden]".
std::string without_credentials(std::string_view text);

}  // namespace hamster::base
