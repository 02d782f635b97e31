// Scripts name a thing by sending back what an answer has said about it: a row of /v1/users goes to
// /v1/users/delete. Its other fields are passed over. One that could be meant as a limit, such as
// the id of a key, passes only in the whole row (docs/adr/0072). Pure.
#pragma once

#include <string_view>

#include "admin/operation.h"

namespace hamster::admin {

// The answer whose fields `body` may have beside those of the request. Null: none.
const Type* answer_sent_back(const Operation& operation, std::string_view body);

}  // namespace hamster::admin
