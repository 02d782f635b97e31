// The declaration that makes an empty store like this one, but for objects.
#pragma once

#include "crypto/secret_ring.h"
#include "meta/view/view.h"
#include "transfer/declaration/declaration.h"

namespace hamster::transfer {

// It holds no secret: each is a reference to a variable. It reads all settings and identities, so
// it is not for a loop.
Result<Declaration> declaration_of(const meta::View& view, const crypto::SecretRing& secrets);

// Of that of a store: takes out the rules for removed webhooks, and gives an id that nobody has to
// the grants to deleted users and roles. They do nothing, and another store would refuse them.
Result<void> leave_out_dead_references(const meta::View& view, Declaration* declaration);

}  // namespace hamster::transfer
