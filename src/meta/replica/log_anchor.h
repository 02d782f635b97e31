// The log's anchor, in the file `footing`: one applied entry, and the members after it. With the
// anchor the log can be used although the store is damaged, so the node stays a voter while it gets
// the rows from the others. The log never drops an entry that follows the anchor. Format:
// docs/formats/data-directory.md.
#pragma once

#include <optional>
#include <string>

#include "base/ids.h"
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
// Whether there is one behind entry `after`, by which other nodes than `self` vote.
runtime::Task<bool> anchors_other_voters(runtime::Disk* disk, std::string dir, base::NodeId self,
                                         base::LogIndex after);
// For a log that begins anew.
runtime::Task<Result<void>> forget_log_anchor(runtime::Disk* disk, std::string dir);

}  // namespace hamster::meta
