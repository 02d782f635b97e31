// Unreadable sectors and cut files in a data directory, outside of the metadata. It draws from a
// stream of its own.
#pragma once

#include <cstdint>
#include <string>

#include "report.h"
#include "runtime/prng.h"
#include "runtime/sim/simulator.h"

namespace hamster::simulation {

class BadMedia {
  public:
    BadMedia(std::uint64_t seed, Report* report)
        : random_(runtime::Prng::split(seed, "bad media")), report_(report) {}

    bool chance(std::uint64_t percent) { return random_.below(100) < percent; }
    // Each answers what it did, for people. Only the first is for a machine that runs.
    std::string spoil_segments(runtime::sim::Machine& machine);
    std::string cut_segment(runtime::sim::Machine& machine);
    // The shard index, or a small file that the node can restore or do without. It costs nothing.
    std::string damage_other_file(runtime::sim::Machine& machine);

  private:
    runtime::Prng random_;
    Report* report_;
};

}  // namespace hamster::simulation
