// Applies the commands by which a second site follows settings and identities, and counts the
// changes of these at either site (docs/formats/description.md). Private to apply.
#pragma once

#include <string_view>

#include "meta/apply/apply_parts.h"

namespace hamster::meta {

Answered apply_hear_description(Txn& txn, const proto::HearDescription& command);
Answered apply_note_following(Txn& txn, const proto::NoteFollowing& command);

// Before each command. Refuses one whose `follows_at` is not the revision any more.
Answered count_revision(Txn& txn, const proto::Command& command);
// A second site then takes what it could not store before.
Result<void> count_new_level(Txn& txn);

// As in meta/view/following.h.
Result<bool> is_followed(const Txn& txn, std::string_view id);

}  // namespace hamster::meta
