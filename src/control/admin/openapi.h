// Generates the OpenAPI 3.1 document of the admin API, and one for the web console's own
// operations, as JSON. The schemas come from the same field lists that write and read the messages
// (fields.h), so they cannot differ from what is sent. No I/O.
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
    const Type* listed = nullptr;  // as in Operation::listed
};

// Describes the admin operations, with their permissions and traits.
std::string openapi();
// Describes the console's own operations, from which the types of its web page are generated.
std::string openapi_of(std::span<const Route> routes);

}  // namespace hamster::admin
