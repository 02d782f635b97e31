// Fetches the bytes of a version that is lost here. The loop of the context.
#pragma once

#include "s3client/listings.h"
#include "transfer/import/run.h"

namespace hamster::transfer {

// The version keeps its id, its place and its locks. Only the very same bytes are taken.
runtime::Task<Result<void>> fetch_lost_bytes(ImportRun* run, proto::ImportBucket bucket,
                                             s3client::ListedVersion version);

}  // namespace hamster::transfer
