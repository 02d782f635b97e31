// The rows of a blob, which is first live, then garbage, then gone. Each change also updates what
// is derived from the blob's row: the table of degraded blobs, its alias, and the counts
// (blob_counts.h). Private to apply.
#pragma once

#include <optional>

#include "base/ids.h"
#include "base/result.h"
#include "meta/apply/txn.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/layout.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// The live blob that parts call `named`: under that id, or where its alias leads. The id that a
// re-encoded blob lies under is not its name: nullopt. kContradiction.
Result<std::optional<BlobEntry>> find_live(const Txn& txn, const BlobId& named);
// Whether the id was a blob's in any way: live, garbage, or the name of one that was re-encoded.
Result<bool> is_spent(const Txn& txn, const BlobId& id);
// The node with the only shard of a blob that is not placed. nullopt: the founder of a cluster that
// has none yet.
Result<std::optional<NodeId>> holder_of(const Txn& txn, const proto::Blob& blob);

// A blob that was not there becomes live.
Result<void> enter_blob(Txn& txn, const BlobEntry& entry);
// The row of a live blob again, with other references or fewer missing slots. One without
// references is a contradiction.
Result<void> put_live(Txn& txn, const BlobEntry& entry);
// The slot's shard was missing and is there now.
Result<void> fill_slot(Txn& txn, BlobEntry entry, base::Slot slot);
// A blob that lay with its holder lies where the layout says from now on.
Result<void> place_blob(Txn& txn, BlobEntry entry);
// The operator accepts that a live blob is lost; and it can be read again after all.
Result<void> mark_lost(Txn& txn, BlobEntry entry);
Result<void> mark_found(Txn& txn, BlobEntry entry);
// A live blob becomes garbage. Its alias, if it has one, leads nowhere any more and goes.
Result<void> retire_blob(Txn& txn, BlobEntry entry);
// Garbage is gone for good.
Result<void> forget_blob(Txn& txn, const BlobId& id, const proto::Garbage& garbage);

}  // namespace hamster::meta
