// Implements `mc admin group` on Hamster's IAM groups. In MinIO, the members of a disabled group
// may do nothing at all. IAM has no such state, so a disabled group gets an inline policy that
// denies everything. The functions that take a `PlanContext` (mcadmin/people/plan_context.h)
// authorize one request and plan its command or its response there.
#pragma once

#include "access/disabled_group.h"
#include "mcadmin/people/plan_context.h"
#include "mcadmin/people/requests.h"

namespace hamster::mcadmin::people {

using access::kDisablingPolicy;
bool is_disabled(const Entity& group);

Outcome<> update_members(PlanContext& plan_context, std::string_view body);
Outcome<> set_group_status(PlanContext& plan_context, const std::string& name,
                           std::string_view status);
Outcome<> show_group(PlanContext& plan_context, const std::string& name);
Outcome<> list_groups(PlanContext& plan_context);

}  // namespace hamster::mcadmin::people
