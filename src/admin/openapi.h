// The description of a table of operations in OpenAPI 3.1, as JSON. It is made from the same lists
// of fields that write and read the messages (fields.h), so it cannot differ from them. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "admin/fields.h"

namespace hamster::admin {

struct Route {
    std::string_view name;
    std::string_view method;
    std::string_view path;
    const Type* request;
    const Type* answer;
    const Type* listed = nullptr;
};

// Of the admin operations, with their permissions and traits.
std::string openapi();
// Of the console's own operations, for the types of its page.
std::string openapi_of(std::span<const Route> routes);

}  // namespace hamster::admin
