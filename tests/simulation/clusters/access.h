// An administrator gives a user a key and takes it away again, while all else goes on. What that
// promises: once it is acknowledged, no node lets the key do anything; and nobody gets past
// governance mode without the permission for it.
#pragma once

#include "clusters/clients.h"

namespace hamster::simulation {

Task<void> grant_and_revoke(ClientStage* stage);

}  // namespace hamster::simulation
