// With what state this node began each of its last runs. By that it knows, also many restarts
// later, that a member has seen it in a state which it has forgotten. Pure.
// docs/formats/raft-messages.md has the rule.
#pragma once

#include <cstdint>

#include "base/ids.h"
#include "cluster/transport/links.h"
#include "proto/raft.pb.h"
#include "raft/core.h"

namespace hamster::cluster {

// Set in the id of a run that was in the file before it sent anything.
inline constexpr std::uint64_t kRunIsStored = 1;

void note_run(const base::NodeId& self, std::uint64_t run, const raft::Mark& start,
              proto::Witnessed* file);
// Leaves the own runs, and nothing of other members.
void keep_only_runs(const base::NodeId& self, proto::Witnessed* file);
// `heard`: by another member, of this node. False where the file does not tell.
bool has_forgotten(const base::NodeId& self, const proto::Witnessed& file,
                   const proto::Heard& heard);

}  // namespace hamster::cluster
