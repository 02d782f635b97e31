// Reads a snapshot of the rows in parts of bounded size, on the pool.
#pragma once

#include "meta/replica/snapshot.h"

namespace hamster::meta {

// The part behind `after`, which is row number `rows_before`; nothing in front of the first one.
runtime::Task<Result<proto::SnapshotPart>> read_part(runtime::World* world, OutgoingSnapshot from,
                                                     std::uint64_t rows_before, std::string after);

}  // namespace hamster::meta
