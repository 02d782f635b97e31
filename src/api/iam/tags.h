// The IAM operations that add, remove and list the tags of users, roles, managed policies and
// identity providers, such as TagUser and ListRoleTags. An entity has at most 50 tags, whose keys
// are case-insensitive. Each function is a handler in the table of operations.h, which has
// authorized the request and put the entity in `call.subject`.
#pragma once

#include "iam/call.h"

namespace hamster::iam {

Outcome<> tag_entity(Call& call);
Outcome<> untag_entity(Call& call);
Outcome<> list_tags(Call& call);

}  // namespace hamster::iam
