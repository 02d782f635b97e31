// One question to the authorizer: may the caller do this operation on this bucket, key and version?
// A request may need several, such as one for each key of DeleteObjects or for the source of a
// copy.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "s3/auth/rights.h"

namespace hamster::s3 {

struct Question {
    // If it is not the request's own, the request's headers and parameters say nothing about it.
    const Operation* operation;
    std::string_view bucket;
    std::string_view key = {};
    std::optional<base::VersionId> version = {};
    // The condition keys that only the operation knows (FactFrom::kOperation). Null: none.
    const SentFacts* sent = nullptr;
    bool is_optional = false;  // the request goes on if this is denied: nothing is logged
    // The operation does not know `sent` yet. Only callers who can have no right in the bucket are
    // refused, and the operation must ask again before it acts.
    bool is_precheck = false;
    bool needs_no_allow = false;  // only a Deny counts
    // Not null: it gets the condition keys that policies have tested, and that had no value.
    std::vector<std::string>* absent_keys = nullptr;
};

}  // namespace hamster::s3
