// Verifies an imported object version after it was stored. It compares the stored version (`here`)
// with what the source has just reported (`there`), in the properties that a listing does not show
// and that the import's final comparison therefore cannot check. No I/O.
#pragma once

#include <cstdint>
#include <vector>

#include "importer/tally.h"
#include "proto/records.pb.h"

namespace hamster::importer {

// Returns the differences: at most one each for metadata, tags, locks and encryption.
std::vector<NotKept> read_back(const proto::Version& there, const proto::Version& here,
                               std::uint64_t now_ms);

}  // namespace hamster::importer
