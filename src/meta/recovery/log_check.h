// Checks that the log of a lone voter has every entry after a starting point (starting_points.h),
// and begins a new log after that point if it does not. Control loop, before the group is open.
#pragma once

#include <string>

#include "base/metrics.h"
#include "meta/recovery/starting_points.h"

namespace hamster::meta {

// Who takes part after the last entry of `log`; `members`: after entry `at`.
runtime::Task<Result<raft::Members>> members_at_log_end(raft::Log* log, raft::LogIndex at,
                                                        raft::Members members);

// Files of the log that check_log_after() had set aside when it was interrupted.
runtime::Task<Result<void>> put_log_back(runtime::Disk* disk, std::string dir);

// Whether the log has everything that followed `origin`. Damage in files that hold nothing of it is
// no matter: those files are removed. Otherwise nothing changes. Answers where the log ends.
// kPrecondition: other nodes vote too. kCorrupt, kIo: it says what is damaged or missing.
runtime::Task<Result<raft::Tail>> check_log_after(runtime::World* control, std::string dir,
                                                  GroupOptions options, StartingPoint origin,
                                                  base::Metrics* metrics);

// The log of an earlier release does not show that its last file is gone. `known`: an entry that
// was applied. Of an earlier term than the log's end it is from before this node went on without
// it.
inline bool has_lost_end(const raft::Tail& end, const raft::Tail& known) {
    return known.index > end.index && known.term >= end.term;
}

// For a log that is to begin behind `origin`; before all else. Where others voted at that time the
// node does not vote before it has what they have, or is made the only voter (sole_voter.h).
runtime::Task<Result<void>> vote_anew(runtime::Disk* disk, std::string dir, StartingPoint origin,
                                      base::NodeId self);
// The next entry follows `at`, whatever was there: what went on behind it, or cannot be read, is
// kept as raft::kDamagedLog, until there is another one to keep. To be called again after an
// interruption.
runtime::Task<Result<void>> begin_log_after(runtime::World* control, std::string dir,
                                            GroupOptions options, raft::Tail at,
                                            base::Metrics* metrics);

}  // namespace hamster::meta
