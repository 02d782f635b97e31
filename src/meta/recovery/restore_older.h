// A rescue: the metadata is damaged and no other node has it, so the node goes back to the newest
// state that is left. Later changes may be lost. Afterwards the node is the only voter
// (sole_voter.h). Control loop, while the group is not open.
//
// Shards that were written after that state have no rows, so they look like garbage. They are kept
// until the operator says that nothing newer will be restored.
#pragma once

#include <optional>
#include <string>

#include "base/metrics.h"
#include "meta/recovery/sole_voter.h"
#include "meta/recovery/starting_points.h"

namespace hamster::meta {

// What a node that votes alone can go on from.
struct ChosenStart {
    StartingPoint origin;      // from which the log goes on to its end, or else the newest
    bool is_complete = false;  // the first
    std::string damage;        // of the log, as it was met first
};
// `store`: the one in use, if all of it is good. kPrecondition: other nodes vote too. No error is
// about damage.
runtime::Task<Result<ChosenStart>> choose_starting_point(runtime::World* control, std::string dir,
                                                         GroupOptions options,
                                                         std::optional<StartingPoint> store,
                                                         base::Metrics* metrics);
// Before the node goes on from `origin` without what followed. False: nothing says who votes now.
// kPrecondition: others do, and `origin` does not know them.
runtime::Task<Result<bool>> check_alone(runtime::Disk* disk, std::string dir, StartingPoint origin,
                                        base::NodeId self);

struct Rescue {
    std::string damage;           // what keeps the node from starting
    StartingPoint origin;         // what is left
    bool is_complete = false;     // the log has all that followed: nothing is lost
    bool knows_voters = false;    // who votes now
    std::uint64_t newest_ms = 0;  // as of write_verdict()
};
PastState state_of(const Rescue& rescue);

// What could be done; changes nothing, but ends what was interrupted. nullopt: nothing is damaged,
// or others have the metadata. `backup`: use this file, on `disk`, a checkpoint. kCorrupt: nothing
// is left. kPrecondition: the backup is not for this node as it is.
runtime::Task<Result<std::optional<Rescue>>> plan_rescue(runtime::World* control, std::string dir,
                                                         GroupOptions options,
                                                         base::Metrics* metrics,
                                                         runtime::Disk* disk, std::string backup);
// Done completely when it returns. After an interruption it is finished by
// finish_interrupted_rescue(), or nothing has been replaced yet and it is to be planned again.
runtime::Task<Result<void>> perform_rescue(runtime::World* control, std::string dir,
                                           GroupOptions options, base::Metrics* metrics,
                                           Rescue rescue);

// Before the files are opened, at each start: a rescue that has replaced the store goes on, and
// files of the log that were set aside come back.
runtime::Task<Result<void>> finish_interrupted_rescue(runtime::World* control, std::string dir,
                                                      GroupOptions options, base::Metrics* metrics);

// Cluster time of the older state that this node went on with, ms since 1970; nullopt: it did not,
// or the operator has said that nothing newer will come.
runtime::Task<Result<std::optional<std::uint64_t>>> rescued_to(runtime::Disk* disk,
                                                               std::string dir);
runtime::Task<Result<void>> note_rescue(runtime::Disk* disk, std::string dir, std::uint64_t to_ms);
runtime::Task<Result<void>> forget_rescue(runtime::Disk* disk, std::string dir);

}  // namespace hamster::meta
