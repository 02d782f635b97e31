// Repairs an object version whose bytes are lost in this cluster, by downloading them again from
// the source of an import. The import's comparison stage calls it for each such version. Use it on
// the event loop of the transfer::Context.
#pragma once

#include "importer/run.h"
#include "s3client/listings.h"

namespace hamster::importer {

// The version keeps its id, its position and its locks. Only bytes that are identical to the lost
// ones are accepted.
runtime::Task<Result<void>> fetch_lost_bytes(ImportRun* run, proto::ImportBucket bucket,
                                             s3client::ListedVersion version);

}  // namespace hamster::importer
