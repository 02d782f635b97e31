// What the handler of a command returns. A handler validates its command against the transaction,
// writes its changes into it, and returns the answer for the proposer. If that is not OK, the
// dispatcher (apply/apply.cc) drops the changes, so a handler may refuse after it has written. A
// function named judge...() only validates: it returns a refusal, or nullopt. Private to apply, the
// Raft state machine.
#pragma once

#include <string>

#include "base/result.h"
#include "meta/txn/txn.h"
#include "proto/commands.pb.h"

namespace hamster::meta {

using CommandResult = Result<proto::Answer>;

proto::Answer refuse(proto::Answer::Status status, std::string detail = {});

}  // namespace hamster::meta
