// Whether a link that owes nothing is up to date. Deleting a version never follows, so the remote
// may serve another object afterwards. Only a comparison tells. Private to apply.
#pragma once

#include <optional>
#include <string>

#include "meta/apply/apply_parts.h"
#include "meta/apply/txn.h"
#include "meta/schema/keyspace.h"

namespace hamster::meta {

// The newest version of a key is about to go, in a bucket that has_replication. A second site is
// owed `next` instead of getting a doubt, if it follows what is current.
Result<void> doubt_links(Txn& txn, const BucketId& bucket, const std::string& key,
                         const proto::Version& gone, const std::optional<proto::Version>& next);

// All versions are owed again. What that does not mend remains a difference.
void note_mending(const Txn& txn, proto::Link* link);

Answered apply_note_comparison(Txn& txn, const proto::NoteComparison& command);
Answered apply_renew_current(Txn& txn, const proto::RenewCurrent& command);

}  // namespace hamster::meta
