// Implements MinIO's service accounts (`mc admin user svcacct` and `mc admin accesskey`). In
// Hamster they are all long-term access keys of a user, except the one whose id is the user's name.
// Each function authorizes one request and plans its command or its response in the `PlanContext`
// (mcadmin/people/plan_context.h). An empty user name means the caller.
#pragma once

#include "mcadmin/people/plan_context.h"
#include "mcadmin/people/requests.h"

namespace hamster::mcadmin::people {

Outcome<> add_account(PlanContext& plan_context, const json::object& body);
Outcome<> update_account(PlanContext& plan_context, const std::string& id,
                         const json::object& body);
Outcome<> delete_account(PlanContext& plan_context, const std::string& id);
Outcome<> show_account(PlanContext& plan_context, const std::string& id);
// As show_account(), with the extra fields that `mc admin accesskey info` shows.
Outcome<> show_access_key(PlanContext& plan_context, const std::string& id);
Outcome<> list_accounts(PlanContext& plan_context, const std::string& user);
// With `of_all`, it lists the keys of all users. `type` is "all", "users-only" or "svcacc-only".
Outcome<> list_access_keys(PlanContext& plan_context, Names users, bool of_all,
                           std::string_view type);

}  // namespace hamster::mcadmin::people
