// Finds the stored secrets that can no longer be decrypted because a master key was lost: those of
// access keys, webhooks, the audit export, remote stores and single sign-on. `hamster status` names
// them until the operator has set them again or deleted them.
#pragma once

#include <optional>
#include <string>

#include "crypto/secret_ring.h"
#include "meta/view/view.h"

namespace hamster::admin {

// Returns a note that names them, or nullopt if there are none. It may read all access keys, so do
// not call it on an event loop.
Result<std::optional<std::string>> note_on_lost_secrets(const meta::View& view,
                                                        const crypto::SecretRing& secrets);

}  // namespace hamster::admin
