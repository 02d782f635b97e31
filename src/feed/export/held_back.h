// The audit export while the outlet is shut. The feed keeps its records. Those of the node's stream
// are in memory, so a stop puts them into a file: docs/formats/data-directory.md. Control loop.
#pragma once

#include <vector>

#include "feed/context.h"

namespace hamster::feed {

// The export is on, and not into a bucket of this cluster.
Result<bool> exports_elsewhere(const meta::View& view);
bool is_export_held_back(const Context& context);

// Behind those that are in the file already.
runtime::Task<Result<void>> keep_unsent(runtime::Disk* disk,
                                        std::vector<proto::FeedRecord> records);
// None if the file is missing. If it is damaged, the log says so.
runtime::Task<std::vector<proto::FeedRecord>> read_unsent(runtime::Disk* disk);
runtime::Task<Result<void>> forget_unsent(runtime::Disk* disk);

}  // namespace hamster::feed
