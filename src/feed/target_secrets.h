// Seals and opens the secrets of a target. They lie in the metadata only under the cluster secret.
// Any thread.
#pragma once

#include "base/result.h"
#include "crypto/random.h"
#include "crypto/secret_ring.h"
#include "proto/records.pb.h"

namespace hamster::feed {

// `target` has its name already.
void seal_secrets(const crypto::SecretRing& ring, crypto::KeySource* nonces,
                  const proto::TargetSecrets& secrets, proto::FeedTarget* target);
Result<proto::TargetSecrets> open_secrets(const crypto::SecretRing& ring,
                                          const proto::FeedTarget& target);

// For a change of the target. Secrets that are lost or damaged are empty, so they can be set again.
Result<proto::TargetSecrets> remaining_secrets(const crypto::SecretRing& ring,
                                               const proto::FeedTarget& target);

}  // namespace hamster::feed
