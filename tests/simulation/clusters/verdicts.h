// Holds what `status` and `can-stop` say against the truth (I23). The faults stay in force and do
// not change for as long as the nodes may need to notice them. Then the nodes are asked, through
// the handlers of the admin API.
#pragma once

#include <array>

#include "clusters/clients.h"
#include "clusters/faults.h"
#include "clusters/recovery.h"
#include "clusters/storage.h"

namespace hamster::simulation {

// "in-trouble": a link was cut, a disk was bad, or a member did not run.
inline constexpr std::array kVerdictPoints = {
    "verdict.yes",  "verdict.yes.in-trouble", "verdict.no",     "verdict.no.link",
    "verdict.well", "verdict.not-well",       "verdict.counts", "verdict.counts.in-trouble"};

// The clients have been told to stop. Healing must follow.
void hold_verdicts(SimCluster* cluster, ClusterFaults* faults, ClusterStorage* storage,
                   const Waiting& waiting);

}  // namespace hamster::simulation
