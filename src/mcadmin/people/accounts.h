// MinIO's service accounts: all lasting keys of a user but the one that has the user's name. An
// empty name of a user means the caller.
#pragma once

#include "mcadmin/people/requests.h"
#include "mcadmin/people/scene.h"

namespace hamster::mcadmin::people {

Outcome<> add_account(Scene& scene, const json::object& body);
Outcome<> update_account(Scene& scene, const std::string& id, const json::object& body);
Outcome<> delete_account(Scene& scene, const std::string& id);
Outcome<> show_account(Scene& scene, const std::string& id);
// With what `mc admin accesskey info` shows besides.
Outcome<> show_access_key(Scene& scene, const std::string& id);
Outcome<> list_accounts(Scene& scene, const std::string& user);
Outcome<> list_access_keys(Scene& scene, Names users, bool of_all, std::string_view type);

}  // namespace hamster::mcadmin::people
