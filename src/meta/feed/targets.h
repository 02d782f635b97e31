// Applies the commands about the targets of the feed, and queues records for webhooks. Private to
// apply.
//
// Which webhook gets a record is decided with the change itself, by the rules that its bucket has
// then. So a later change of the rules, or the end of the bucket, takes nothing back.
#pragma once

#include <cstdint>
#include <optional>

#include "meta/apply/apply_parts.h"

namespace hamster::meta {

Answered apply_put_target(Txn& txn, const proto::PutTarget& command);
Answered apply_delete_target(Txn& txn, const proto::DeleteTarget& command);
Answered apply_move_cursor(Txn& txn, const proto::MoveCursor& command);

// The refusal of rules that are malformed, or name a webhook that does not exist.
Result<std::optional<proto::Answer>> judge_notifications(const Txn& txn,
                                                         const proto::Notifications& rules);
// At most one Delivery for each webhook. Answers the bytes of the new rows.
Result<std::uint64_t> queue_deliveries(Txn& txn, const proto::FeedRecord& record);

}  // namespace hamster::meta
