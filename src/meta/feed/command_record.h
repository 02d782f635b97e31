// Makes the record of a command that changes a bucket, a user or the cluster. Versions get theirs
// in apply/key_versions.h. It copies only names and values that are listed here, so no secret of a
// command reaches the feed. Private to apply.
#pragma once

#include "meta/apply/txn.h"

namespace hamster::meta {

// Before the command is applied; a refusal drops the record. Errors are those of the store.
Result<void> record_command(Txn& txn, const proto::Command& command);

}  // namespace hamster::meta
