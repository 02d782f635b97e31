// Encrypts ("seals") and decrypts the secrets of a target of the change feed, that is, of a webhook
// or the audit export. These are its URL, token, secret access key or signing key. The metadata
// holds them only encrypted with the cluster secret (the key that all members share), and bound to
// the target's name. It can be called on any thread.
#pragma once

#include "base/result.h"
#include "crypto/random.h"
#include "crypto/secret_ring.h"
#include "proto/records.pb.h"

namespace hamster::feed {

// Encrypts `secrets` into `target`, whose name must be set already.
void seal_secrets(const crypto::SecretRing& ring, crypto::KeySource* nonces,
                  const proto::TargetSecrets& secrets, proto::FeedTarget* target);
Result<proto::TargetSecrets> open_secrets(const crypto::SecretRing& ring,
                                          const proto::FeedTarget& target);
// The same for the URL of a destination of alerts.
void seal_secrets(const crypto::SecretRing& ring, crypto::KeySource* nonces,
                  const proto::TargetSecrets& secrets, proto::AlertDestination* alert);
Result<proto::TargetSecrets> open_secrets(const crypto::SecretRing& ring,
                                          const proto::AlertDestination& alert);

// For changing a target: lost or damaged secrets are returned as empty, so that they can be set
// again.
Result<proto::TargetSecrets> remaining_secrets(const crypto::SecretRing& ring,
                                               const proto::FeedTarget& target);

}  // namespace hamster::feed
