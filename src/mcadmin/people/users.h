// MinIO's users. Each is a user of ours with one key whose id is the user's name.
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
