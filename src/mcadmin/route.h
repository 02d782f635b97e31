// The table of MinIO's admin routes that are served. Each subject lists its own rows.
#pragma once

#include <span>
#include <string_view>

#include "mcadmin/call.h"

namespace hamster::mcadmin {

struct Route {
    std::string_view method;
    std::string_view name;  // what follows /minio/admin/v3/
    Answered (*handler)(Call* call);
    std::string_view parameters = {};  // of the URL, with spaces between; others are refused
};

// Null: it is not served.
const Route* find_route(std::string_view method, std::string_view name);

std::span<const Route> identity_routes();
std::span<const Route> quota_routes();
std::span<const Route> server_routes();
std::span<const Route> webhook_routes();

}  // namespace hamster::mcadmin
