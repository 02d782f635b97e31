// Reads the rows of live blobs in their order, across partitions. Any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/layout.h"
#include "meta/view/view.h"

namespace hamster::meta {

// The id in the key of a blob's row. Nullopt: it has none, or it is in the wrong partition.
std::optional<base::BlobId> blob_of_row(std::string_view row);

// Up to `limit` blobs of the partitions [first, end), behind the blob `after`. Fewer: there are no
// others. A row that does not parse is left out.
Result<std::vector<BlobEntry>> blobs_between(const View& view, std::uint16_t first,
                                             std::uint16_t end, std::optional<base::BlobId> after,
                                             std::size_t limit);

// Up to `limit` ids of one partition, behind `after`, from a table whose keys are like those of
// blobs. Fewer: there are no others.
Result<std::vector<base::BlobId>> ids_in(const View& view, Table table, std::uint16_t partition,
                                         std::optional<base::BlobId> after, std::size_t limit);
// As View::blobs_of(), but only those with missing slots.
Result<std::vector<BlobEntry>> degraded_in(const View& view, std::uint16_t partition,
                                           std::optional<base::BlobId> after, std::size_t limit);

}  // namespace hamster::meta
