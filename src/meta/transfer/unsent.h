// A site that is or was the first remembers which identities and buckets it has changed, until the
// second site has taken that. If that one is promoted before, its older state must not undo these
// changes (docs/adr/0070). Private to apply.
#pragma once

#include <cstdint>

#include "meta/apply/apply_parts.h"

namespace hamster::meta {

// Before the command is applied, and before the revision grows for it.
Result<void> note_unsent(Txn& txn, const proto::Site& site, const proto::Command& command);
// The second site has taken all changes up to this revision.
Result<void> forget_followed_changes(Txn& txn, std::uint64_t revision);

}  // namespace hamster::meta
