// MinIO's groups. The members of a disabled one may do nothing at all there, so here it has an
// inline policy that denies everything.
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
