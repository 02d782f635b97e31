// Applies the commands that begin, advance and end an import. They keep only how far it has come,
// and its report: the versions come by commands of their own (foreign.h). Private to apply.
#pragma once

#include "meta/apply/apply_parts.h"

namespace hamster::meta {

Answered apply_begin_import(Txn& txn, const proto::BeginImport& command,
                            const proto::Caller& caller);
Answered apply_step_import(Txn& txn, const proto::StepImport& command);
Answered apply_steer_import(Txn& txn, const proto::SteerImport& command);
Answered apply_rest_lifecycle(Txn& txn, const proto::RestLifecycle& command);

}  // namespace hamster::meta
