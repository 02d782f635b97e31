// Parses and strictly validates the JSON requests of the admin operations and of the console's own.
// An omitted field often means "all" or "no limit", so nothing that was sent may be silently
// dropped: an unknown or repeated field, a wrong type, and a value outside its range or its allowed
// values are refused. An error names the field but never its value, which may be a secret. No I/O.
#pragma once

#include <string_view>

#include "admin/fields.h"

namespace hamster::admin {

// Returns the fields of a message, with each flattened() message replaced by its own fields.
Fields named_fields(const Type& message);

// Fails with `kInvalid` if the request is refused. `listed` may be null; see Operation::listed.
Result<boost::json::value> checked_request(std::string_view text, const Type& request,
                                           const Type* listed);

template <class Request>
Result<Request> read_request(std::string_view text, const Type* listed = nullptr) {
    TRY_ASSIGN(const boost::json::value json, checked_request(text, *type_of<Request>(), listed));
    return from_json<Request>(json);
}

// Checks the name of a URL query parameter. Arguments belong in the body, so it fails with
// `kInvalid` unless the parameter is for authentication (x-amz-* or x-ticket).
Result<void> check_is_no_argument(std::string_view parameter);

}  // namespace hamster::admin
