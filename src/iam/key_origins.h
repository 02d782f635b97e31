// Where a lasting key pair comes from: which key has made it, and whether it was deleted before
// (docs/adr/0107). Pure over a view.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "iam/keys.h"
#include "meta/view/view.h"
#include "s3/front/request.h"

namespace hamster::iam {

// Whether a deleted key had this id and this secret.
Result<bool> was_revoked(const meta::View& view, const KeyMaker& keys, const KeyPair& pair);

// Every operation that makes a lasting key, or gives one another secret, calls this last. It notes
// who knows the secret, and ends the links of a revoked pair that is set again. `by` is null for
// the node itself.
Result<void> note_new_secret(const meta::View& view, const KeyMaker& keys, const s3::Identity* by,
                             const KeyPair& pair, std::uint64_t now_ms, proto::Credential* key);

// The other lasting keys that `makers` have made, directly or through further keys, also through
// deleted ones. They are in the order of their ids. It reads all keys: not for a loop.
Result<std::vector<proto::Credential>> keys_made_by(const meta::View& view,
                                                    const std::set<std::string>& makers);

}  // namespace hamster::iam
