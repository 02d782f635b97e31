// The disks in the rows of the members, as apply reads and changes them. Private to apply.
//
// Invariants: a member has at least one disk; no id is that of two disks; a disk never changes its
// node or its number; a number that was used never comes back.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "base/result.h"
#include "meta/apply/txn.h"
#include "meta/schema/disks.h"
#include "proto/commands.pb.h"

namespace hamster::meta {

// kContradiction.
Result<std::vector<proto::Node>> load_members(const Txn& txn);
// That are not leaving. A dead one counts: it waits for its replacement.
std::size_t count_staying_disks(std::span<const proto::Node> members);
// What a refusal calls them: "nodes" while no member lists disks.
const char* word_for_disks(std::span<const proto::Node> members);
// Whether a shard may be on one of them according to the layout.
Result<bool> is_in_layout(const Txn& txn, std::span<const proto::Disk> disks);

// The row of a new member, with the disks that it has brought: sorted, and all active.
proto::Node with_new_disks(proto::Node node);
// Whether the disks of this row are well formed, and fit those of the other members.
Result<std::optional<proto::Answer>> judge_disks(const Txn& txn, const proto::Node& node);

Result<proto::Answer> apply_put_disks(Txn& txn, const proto::PutDisks& command);
Result<proto::Answer> apply_set_disk_state(Txn& txn, const proto::SetDiskState& command);
Result<proto::Answer> apply_remove_disk(Txn& txn, const proto::RemoveDisk& command);

}  // namespace hamster::meta
