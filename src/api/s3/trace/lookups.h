// Looks up details of a rejected request for the request trace (trace.h): whose access key it used,
// what is wrong with that key, and which Object Lock protects a version. The client must not be
// told these, or the state machine does not report them. The functions read only this node's copy
// of the metadata. Call them on the I/O loop of `context`.
#pragma once

#include <string>

#include "s3/trace/trace.h"

namespace hamster::s3 {

// Adds the access key `id` and its user to `request`, but only if there is such a key: anything
// else may be a secret in the wrong field.
Result<void> name_claimed_key(const Context& context, const std::string& id, TraceRecord* request);

// These two return whole sentences.
Result<std::string> why_key_is_unusable(Context* context, const std::string& id);
Result<std::string> which_lock(const Context& context, const TraceRecord& request);

}  // namespace hamster::s3
