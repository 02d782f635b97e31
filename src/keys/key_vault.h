// Wraps master keys with the transit engine of HashiCorp Vault or OpenBao.
#pragma once

#include <memory>

#include "crypto/key_wrapper.h"
#include "keys/vault_api.h"

namespace hamster::keys {

std::shared_ptr<crypto::KeyWrapper> make_key_vault(VaultSettings settings);

}  // namespace hamster::keys
