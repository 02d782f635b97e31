// Implements `mc admin user`. In MinIO a user's name is also its access key, so each MinIO user is
// a Hamster user with one key whose id is the user's name. Each function authorizes one request and
// plans its command or its response in the `PlanContext` (mcadmin/people/plan_context.h).
#pragma once

#include "mcadmin/people/plan_context.h"
#include "mcadmin/people/requests.h"

namespace hamster::mcadmin::people {

Outcome<> add_user(PlanContext& plan_context, const std::string& name, const json::object& body);
Outcome<> set_user_status(PlanContext& plan_context, const std::string& name,
                          std::string_view status);
Outcome<> remove_user(PlanContext& plan_context, const std::string& name);
Outcome<> show_user(PlanContext& plan_context, const std::string& name);
Outcome<> list_users(PlanContext& plan_context);

}  // namespace hamster::mcadmin::people
