// What a receiver of replicas notes, so that its sender can learn that a copy is no longer as it
// was sent. docs/formats/replicas.md and sites.md. Private to apply.
#pragma once

#include "meta/apply/apply_parts.h"

namespace hamster::meta {

// After each command that has succeeded.
Result<void> account_for(Txn& txn, const proto::Command& command);

}  // namespace hamster::meta
