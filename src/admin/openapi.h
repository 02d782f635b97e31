// The description of a table of operations, as OpenAPI has it. Pure.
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
};

// Of the admin operations.
std::string openapi();
std::string openapi_of(std::span<const Route> routes);

}  // namespace hamster::admin
