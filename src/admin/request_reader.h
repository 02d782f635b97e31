// The one reader of requests, for the admin operations and the console's own. A field that is left
// out often means "all" or "no limit", so nothing that was sent may be dropped: an unknown or
// repeated field, a wrong type, and a value outside its range or its choices are refused. An error
// names the field and never its value, which may be a secret. Pure.
#pragma once

#include <string_view>

#include "admin/fields.h"

namespace hamster::admin {

// With those of flattened messages in their places.
Fields named_fields(const Type& message);

// kInvalid. `listed` may be null; see Operation::listed.
Result<boost::json::value> checked_request(std::string_view text, const Type& request,
                                           const Type* listed);

template <class Request>
Result<Request> read_request(std::string_view text, const Type* listed = nullptr) {
    TRY_ASSIGN(const boost::json::value json, checked_request(text, *type_of<Request>(), listed));
    return from_json<Request>(json);
}

// Of the query of a URL. kInvalid, unless it only says who asks.
Result<void> check_is_no_argument(std::string_view parameter);

}  // namespace hamster::admin
