// The lasting key pairs of users.
#pragma once

#include "iam/call.h"

namespace hamster::iam {

Outcome<> create_access_key(Call& call);
Outcome<> list_access_keys(Call& call);
Outcome<> get_access_key_last_used(Call& call);
Outcome<> update_access_key(Call& call);
Outcome<> delete_access_key(Call& call);

}  // namespace hamster::iam
