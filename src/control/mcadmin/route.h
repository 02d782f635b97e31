// The routing table for the part of MinIO's admin API (`mc admin`) that Hamster serves. It maps an
// HTTP method and a path to a handler. Each subject (identities, quotas, server, webhooks) defines
// its routes in its own file, and mcadmin/endpoint.h looks requests up here.
#pragma once

#include <span>
#include <string_view>

#include "mcadmin/call.h"

namespace hamster::mcadmin {

struct Route {
    std::string_view method;
    std::string_view name;  // what follows /minio/admin/v3/
    ReplyTask (*handler)(Call* call);
    // The allowed URL parameters, separated by spaces. Others are refused.
    std::string_view parameters = {};
};

// Returns null if the route is not served.
const Route* find_route(std::string_view method, std::string_view name);

std::span<const Route> identity_routes();
std::span<const Route> quota_routes();
std::span<const Route> server_routes();
std::span<const Route> webhook_routes();

}  // namespace hamster::mcadmin
