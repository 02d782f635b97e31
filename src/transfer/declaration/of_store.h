// The declaration that makes an empty store like this one, but for objects.
#pragma once

#include "crypto/secret_ring.h"
#include "meta/view/view.h"
#include "transfer/declaration/declaration.h"

namespace hamster::transfer {

// It holds no secret: each is a reference to a variable. It reads all settings and identities, so
// it is not for a loop.
Result<Declaration> declaration_of(const meta::View& view, const crypto::SecretRing& secrets);

}  // namespace hamster::transfer
