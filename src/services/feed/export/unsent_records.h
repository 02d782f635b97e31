// Keeps audit records while the egress gate (jobs::EgressGate) is closed, so that the audit export
// cannot reach another store. The change feed keeps its records anyway. But those of the node's own
// stream (node_stream.h) are only in memory, so at shutdown they are saved to the file
// `audit.unsent` (docs/formats/data-directory.md), and exported later. Use it on the control loop.
#pragma once

#include <vector>

#include "feed/context.h"

namespace hamster::feed {

// Whether the export is on, and goes to a bucket outside this cluster.
Result<bool> exports_elsewhere(const meta::View& view);
bool is_export_held_back(const Context& context);

// Appends the records to those that the file already has.
runtime::Task<Result<void>> keep_unsent(runtime::Disk* disk,
                                        std::vector<proto::FeedRecord> records);
// None if the file is missing. If it is damaged, the log says so.
runtime::Task<std::vector<proto::FeedRecord>> read_unsent(runtime::Disk* disk);
runtime::Task<Result<void>> forget_unsent(runtime::Disk* disk);

}  // namespace hamster::feed
