// Applies the commands that store and remove the destinations of alerts (docs/adr/0137). Private to
// apply, the Raft state machine.
#pragma once

#include "meta/txn/command_result.h"

namespace hamster::meta {

CommandResult apply_put_alert(Txn& txn, const proto::PutAlert& command);
CommandResult apply_delete_alert(Txn& txn, const proto::DeleteAlert& command);

}  // namespace hamster::meta
