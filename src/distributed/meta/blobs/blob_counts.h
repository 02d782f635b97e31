// Maintains the replicated counts of blobs (stored object bodies), live and garbage: by geometry (k
// data and m parity shards), and by holder. A holder is the node with the only shard of a blob that
// is not placed by the layout, the map of shard positions to disks. A blob is garbage once nothing
// refers to it. A blob whose loss is accepted is not counted. Private to apply, the Raft state
// machine.
//
// The counts by geometry are complete once the layout has a row. A store without that row is
// counted in small steps, in key order. One row records the progress, and blobs up to there are
// counted as they come and go. So no client waits for a scan of all blobs.
#pragma once

#include <cstddef>
#include <map>

#include "base/ids.h"
#include "base/result.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/layout.h"
#include "meta/txn/txn.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// Counts a new blob for its geometry, and for its holder if it has one.
Result<void> count_blob(Txn& txn, const BlobEntry& entry);
// Takes a blob that is permanently gone out of the counts.
Result<void> uncount_blob(Txn& txn, const BlobId& id, const proto::Blob& blob);
// Takes a blob out of its holder's count.
Result<void> drop_held(Txn& txn, const proto::Blob& blob);

// Counts the existing blobs by holder, once, when the row `Trust` is written. Until then nothing is
// counted by holder: a blob that names none belongs to `founder`, the node that created the
// cluster, which only that row records.
Result<void> count_all_blobs_held(Txn& txn, const NodeId& founder);

using GeometryCounts = std::map<Geometry, proto::GeometryCount>;
// Returns the counts. If the layout has no row yet, it first counts the remaining blobs. For a
// command that writes that row and changes no blobs.
Result<GeometryCounts> count_geometries(Txn& txn);
// Ends the stepwise count: the layout's row is being written, and replaces the record of progress.
Result<void> end_counting(Txn& txn);
// Counts up to `limit` more live blobs, and as many that are garbage. Returns true if none are
// left: the caller must then write the layout's row. Only while there is no such row.
Result<bool> count_more_geometries(Txn& txn, std::size_t limit);

}  // namespace hamster::meta
