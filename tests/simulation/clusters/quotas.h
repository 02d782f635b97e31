// Several clients fill two buckets of one user at once, through any nodes, while all else goes on.
// What quotas promise: no replica ever holds more than a quota allows, no delete is refused for a
// quota, and the counters say what the rows hold.
#pragma once

#include <string>

#include "clusters/clients.h"

namespace hamster::simulation {

Task<void> fill_quotas(ClientStage* stage);
// Empty: the replica keeps these promises. Else which one it breaks.
std::string flaw_of_quotas(const meta::View& view);

}  // namespace hamster::simulation
