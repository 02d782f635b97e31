// Damages one file of the metadata on a machine that is off: the log, the vote, the store, a
// checkpoint, or a small file beside them.
#pragma once

#include <optional>
#include <string>

#include "runtime/prng.h"
#include "runtime/sim/simulator.h"

namespace hamster::simulation {

struct MetadataDamage {
    std::string kind;  // log, store, vote, checkpoint, note
    std::string how;   // unreadable, cut; of a log also: gone
    std::string text;  // for people
    [[nodiscard]] std::string point() const { return "damage." + kind + "." + how; }
};

// `spares_vote`: and `current`, without which a member leaves the membership too. nullopt: there
// was no such file or sector.
std::optional<MetadataDamage> damage_metadata(runtime::sim::Machine& machine, runtime::Prng& random,
                                              bool spares_vote);

}  // namespace hamster::simulation
