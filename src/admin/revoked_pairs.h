// Keeps a file from bringing a revoked key pair back (docs/adr/0107). Pure over a view.
#pragma once

#include "admin/identities.h"

namespace hamster::admin {

// Whether a deleted key had this id and this secret.
Result<bool> was_revoked(const meta::View& view, const Identities& identities,
                         const iam::KeyPair& pair);

}  // namespace hamster::admin
