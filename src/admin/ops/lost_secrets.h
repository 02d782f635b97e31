// The secrets that were lost with a master key, and have not been set again since.
#pragma once

#include <optional>
#include <string>

#include "crypto/secret_ring.h"
#include "meta/view/view.h"

namespace hamster::admin {

// A note for `status` that names them; absent: there are none. It can read all keys: not for a
// loop.
Result<std::optional<std::string>> note_on_lost_secrets(const meta::View& view,
                                                        const crypto::SecretRing& secrets);

}  // namespace hamster::admin
