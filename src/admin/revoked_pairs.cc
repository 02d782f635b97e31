#include "admin/revoked_pairs.h"

#include "meta/view/deleted_keys.h"

namespace hamster::admin {

Result<bool> was_revoked(const meta::View& view, const Identities& identities,
                         const iam::KeyPair& pair) {
    TRY_ASSIGN(const auto deleted, meta::deleted_keys(view, pair.access_key_id));
    for (const proto::Credential& key : deleted) {
        TRY_ASSIGN(const std::string secret, identities.secret_of(key));
        if (secret == pair.secret_access_key) return true;
    }
    return false;
}

}  // namespace hamster::admin
