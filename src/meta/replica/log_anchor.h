// From where on the log can go on without the store, and who took part then. Kept beside the log,
// in case the store is damaged: with it a member stays a voter while it gets its rows from the
// others. Never behind what the log has lost. Format: docs/formats/data-directory.md.
#pragma once

#include <optional>
#include <string>

#include "kv/store.h"
#include "proto/raft.pb.h"
#include "runtime/world.h"

namespace hamster::meta {

// After the last entry that is applied to these rows. nullopt while no row says who takes part: a
// node that was always alone has nobody to get rows from. An error: they cannot be read.
Result<std::optional<proto::Footing>> log_anchor_of(const kv::Snapshot& rows);

// nullopt: there is none that can be used.
runtime::Task<std::optional<proto::Footing>> read_log_anchor(runtime::Disk* disk, std::string dir);
runtime::Task<Result<void>> write_log_anchor(runtime::Disk* disk, std::string dir,
                                             proto::Footing anchor);
// For a log that begins anew.
runtime::Task<Result<void>> forget_log_anchor(runtime::Disk* disk, std::string dir);

}  // namespace hamster::meta
