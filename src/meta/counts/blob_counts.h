// Counts blobs, live and garbage, by node and by geometry. A blob whose loss is accepted is not
// counted. Private to apply.
//
// Counts by geometry are complete once the layout has a row. A store without that row is counted in
// small steps, in the order of the rows. One row says how far the count has come, and blobs up to
// there are counted when they come and go. So no client waits for a scan of all blobs.
#pragma once

#include <cstddef>
#include <map>

#include "base/ids.h"
#include "base/result.h"
#include "meta/apply/txn.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/layout.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// A blob has come: its holder, if it is not placed, has one more, and so has its geometry.
Result<void> count_blob(Txn& txn, const BlobEntry& entry);
// It is gone for good.
Result<void> uncount_blob(Txn& txn, const BlobId& id, const proto::Blob& blob);
// It has no holder any more.
Result<void> drop_held(Txn& txn, const proto::Blob& blob);

// Counts the blobs that were there before anybody was counted for them. Until the trust row exists
// nobody is: a blob without holder is the founder's, and there is none yet. Once, with that row.
Result<void> count_all_blobs_held(Txn& txn, const NodeId& founder);

using GeometryCounts = std::map<Geometry, proto::GeometryCount>;
// What is counted; before the layout's row the blobs that are not counted yet are counted now. A
// command that writes the row calls it, and changes no blobs.
Result<GeometryCounts> count_geometries(Txn& txn);
// The layout's row is written: it stands for how far the counting has got.
Result<void> end_counting(Txn& txn);
// Counts up to `limit` more blobs, live and as many that are garbage. True: there are no others,
// and the layout's row is to be written now. Only while there is none.
Result<bool> count_more_geometries(Txn& txn, std::size_t limit);

}  // namespace hamster::meta
