// Redacts signatures, tokens and keys from text that came with a request, before that text reaches
// a log, an audit file or a trace. They turn up in unexpected places: a presigned URL that was
// escaped once too often has them in its path, and error messages quote what was sent. No I/O.
#pragma once

#include <string>
#include <string_view>

namespace hamster::base {

// Each such value becomes "[hidden]".
std::string redact_credentials(std::string_view text);

}  // namespace hamster::base
