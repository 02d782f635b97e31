// Keeps a read-only site as it is, and the replicas of a former first site out. It decides in the
// order of the log: a write lies before the change of the role, or is refused. Private to apply.
#pragma once

#include <optional>

#include "meta/apply/apply_parts.h"

namespace hamster::meta {

// Before every command. It reads no row for one that changes no bucket.
Result<std::optional<proto::Answer>> judge_at_site(const Txn& txn, const proto::Command& command);

}  // namespace hamster::meta
