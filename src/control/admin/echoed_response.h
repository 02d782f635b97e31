// Lets a script use an item of a response as a request: for example, it may post a row of /v1/users
// to /v1/users/delete. Requests are otherwise strict (request_reader.h), but here the item's extra
// fields are ignored. A field that could be meant to narrow the operation, such as the id of a key,
// is ignored only if the whole item is sent (docs/adr/0072). No I/O.
#pragma once

#include <string_view>

#include "admin/operation.h"

namespace hamster::admin {

// Returns the response type whose fields `body` may have besides those of the request, or null.
const Type* echoed_response_type(const Operation& operation, std::string_view body);

}  // namespace hamster::admin
