// Implements `mc admin user`. In MinIO a user's name is also its access key, so each MinIO user is
// a Hamster user with one key whose id is the user's name. Each function authorizes one request and
// plans its command or its response in the `Scene` (mcadmin/people/scene.h).
#pragma once

#include "mcadmin/people/requests.h"
#include "mcadmin/people/scene.h"

namespace hamster::mcadmin::people {

Outcome<> add_user(Scene& scene, const std::string& name, const json::object& body);
Outcome<> set_user_status(Scene& scene, const std::string& name, std::string_view status);
Outcome<> remove_user(Scene& scene, const std::string& name);
Outcome<> show_user(Scene& scene, const std::string& name);
Outcome<> list_users(Scene& scene);

}  // namespace hamster::mcadmin::people
