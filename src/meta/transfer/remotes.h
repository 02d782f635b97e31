// Applies the commands that add, change and remove remotes. Private to apply.
#pragma once

#include <optional>

#include "meta/apply/apply_parts.h"

namespace hamster::meta {

// Whether it can be stored, whatever its name is.
Result<std::optional<proto::Answer>> judge_remote(const Txn& txn, const proto::Remote& remote);

Answered apply_put_remote(Txn& txn, const proto::PutRemote& command);
Answered apply_delete_remote(Txn& txn, const proto::DeleteRemote& command);

}  // namespace hamster::meta
