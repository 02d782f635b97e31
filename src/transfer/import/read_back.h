// Holds a version as it is stored here against what the source has just said of it: all that no
// listing shows. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "proto/records.pb.h"
#include "transfer/import/tally.h"

namespace hamster::transfer {

// At most one each for metadata, tags, locks and encryption.
std::vector<NotKept> read_back(const proto::Version& there, const proto::Version& here,
                               std::uint64_t now_ms);

}  // namespace hamster::transfer
