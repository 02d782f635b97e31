// What the trace looks up after a refusal, which the client must not be told or apply does not say:
// whose key it was, what is wrong with the key, and which lock a version has. It reads only this
// node's replica. One loop.
#pragma once

#include <string>

#include "s3/trace/trace.h"

namespace hamster::s3 {

// Names the key and its user, but only if there is such a key: anything else may be a secret in the
// wrong field.
Result<void> name_claimed_key(const Context& context, const std::string& id, Traced* request);

// These two answer whole sentences.
Result<std::string> why_key_is_unusable(Context* context, const std::string& id);
Result<std::string> which_lock(const Context& context, const Traced& request);

}  // namespace hamster::s3
