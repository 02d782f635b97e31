// The operator of --disks. It acts only through the admin API, knows disks by their serial numbers,
// and repeats a verb that got no answer. A disk that is no longer listed is destroyed at once.
#pragma once

#include <cstddef>
#include <string>

#include "disks/rack.h"

namespace hamster::simulation::racks {

// Sends the verb, and does not wait. `failing`: so many disks are about to fail.
void begin_change(Rack& rack, Host& host, Change change, std::size_t failing);
// A new disk is put in for this one: at its path if it is dead, or at another one.
Bay& put_in_for(Rack& rack, Bay& old);
// Takes the next step towards what is wished of each disk. Returns what is left to do or to wait
// for; empty: the nodes say that all disks and mirrors are as wished, and well.
std::string pursue_wishes(Rack& rack);

}  // namespace hamster::simulation::racks
