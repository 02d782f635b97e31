// Tracks where a long-term access key comes from: which key has created it, and whether the same
// key pair was deleted before (docs/adr/0107). After a leak, an operator can so find all keys that
// were created with the leaked one. The functions only read a view, a read snapshot of the
// metadata.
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

// Every operation that creates a long-term key, or changes its secret, calls this last. It records
// the caller's key as the creator, since its holder knows the secret. If a revoked pair is set
// again, it invalidates that pair's earlier presigned URLs. `by` is null for the node itself.
Result<void> note_new_secret(const meta::View& view, const KeyMaker& keys, const s3::Identity* by,
                             const KeyPair& pair, std::uint64_t now_ms, proto::Credential* key);

// Returns the other long-term keys that the keys `makers` have created, directly or through further
// keys, even deleted ones. They are ordered by id. It reads all keys, so do not call it on an event
// loop.
Result<std::vector<proto::Credential>> keys_made_by(const meta::View& view,
                                                    const std::set<std::string>& makers);

}  // namespace hamster::iam
