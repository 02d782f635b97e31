#include "admin/openapi.h"

namespace hamster::admin {

std::string openapi() { return openapi_of({}); }

std::string openapi_of(std::span<const Route> /*routes*/) { return R"({"openapi":"3.1.0"})"; }

}  // namespace hamster::admin
