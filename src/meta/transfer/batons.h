// Applies the command that stores a baton. Private to apply.
#pragma once

#include "meta/apply/apply_parts.h"

namespace hamster::meta {

Answered apply_put_baton(Txn& txn, const proto::PutBaton& command);

}  // namespace hamster::meta
