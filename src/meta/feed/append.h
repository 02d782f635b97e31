// Writes the records of a command into the feed, in the transaction of its changes: there is no
// change without its record, and no record without its change. Private to apply.
//
// The feed never refuses a command. Where its own rows do not fit each other, that is counted as a
// contradiction, and it goes on as well as it can. Errors are those of the store.
#pragma once

#include <optional>

#include "meta/apply/apply_parts.h"

namespace hamster::meta {

// When the cluster reaches the level. Before that, records are dropped.
Result<void> begin_feed(Txn& txn);
// Readers may have seen records that this state lacks. So the sequence leaps past all of them, and
// `recovery` notes from where to where.
Result<void> continue_feed_after(Txn& txn, proto::Recovery* recovery);
// Takes the records out of `txn`, and gives each its sequence, time and caller. The last step of a
// command, and not inside Txn::attempt().
Result<void> append_records(Txn& txn, const proto::Command& command);

Answered apply_trim_feed(Txn& txn);

// nullopt: there is no feed yet.
Result<std::optional<proto::FeedHead>> load_feed_head(Txn& txn);

// The row, for who goes on without it. nullopt: there is none, or it cannot be read.
template <class Message>
Result<std::optional<Message>> load_or_note(Txn& txn, const std::string& row) {
    auto loaded = txn.load<Message>(row);
    if (loaded || loaded.error().code != Code::kContradiction) return loaded;
    txn.note(loaded.error());
    return std::nullopt;
}

}  // namespace hamster::meta
