#include "mcadmin/route.h"

namespace hamster::mcadmin {

const Route* find_route(std::string_view method, std::string_view name) {
    for (const auto routes :
         {server_routes(), quota_routes(), webhook_routes(), identity_routes()}) {
        for (const Route& route : routes) {
            if (route.method == method && route.name == name) return &route;
        }
    }
    return nullptr;
}

}  // namespace hamster::mcadmin
