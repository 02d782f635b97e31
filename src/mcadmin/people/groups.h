// Implements `mc admin group` on Hamster's IAM groups. In MinIO, the members of a disabled group
// may do nothing at all. IAM has no such state, so a disabled group gets an inline policy that
// denies everything. The functions that take a `Scene` (mcadmin/people/scene.h) authorize one
// request and plan its command or its response there.
#pragma once

#include "access/disabled_group.h"
#include "mcadmin/people/requests.h"
#include "mcadmin/people/scene.h"

namespace hamster::mcadmin::people {

using access::kDisablingPolicy;
bool is_disabled(const Entity& group);

Outcome<> update_members(Scene& scene, std::string_view body);
Outcome<> set_group_status(Scene& scene, const std::string& name, std::string_view status);
Outcome<> show_group(Scene& scene, const std::string& name);
Outcome<> list_groups(Scene& scene);

}  // namespace hamster::mcadmin::people
