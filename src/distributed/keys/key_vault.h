// Protects the cluster's master keys with the transit engine of HashiCorp Vault or OpenBao. Vault
// wraps (encrypts) a key before it is stored in the metadata, and unwraps it when a node needs it.
// The wrapper also renews its Vault token (vault_token.h) when the node calls keep_access(). It
// must be used on one event loop.
#pragma once

#include <memory>

#include "crypto/key_wrapper.h"
#include "keys/vault_api.h"

namespace hamster::keys {

std::shared_ptr<crypto::KeyWrapper> make_key_vault(VaultSettings settings);

}  // namespace hamster::keys
