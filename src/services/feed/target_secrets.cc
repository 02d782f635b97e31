#include "feed/target_secrets.h"

#include <string>
#include <utility>

#include "crypto/seal_contexts.h"

namespace hamster::feed {

namespace {

template <class Row>
void seal_into_row(const crypto::SecretRing& ring, crypto::KeySource* nonces,
                   const proto::TargetSecrets& secrets, const std::string& sealed_for, Row* row) {
    const std::string plain = secrets.SerializeAsString();
    auto sealed = ring.seal(nonces, base::as_bytes(plain), base::as_bytes(sealed_for));
    row->set_sealed_secrets(std::move(sealed.bytes));
    row->set_secret(sealed.secret);
}

template <class Row>
Result<proto::TargetSecrets> open_from_row(const crypto::SecretRing& ring,
                                           const std::string& sealed_for, const Row& row) {
    TRY_ASSIGN(const std::string plain,
               ring.open(base::as_bytes(row.sealed_secrets()), base::as_bytes(sealed_for)));
    proto::TargetSecrets secrets;
    if (!secrets.ParseFromString(plain)) {
        return fail(Code::kCorrupt, "the secrets of " + row.name() + " cannot be read");
    }
    return secrets;
}

}  // namespace

void seal_secrets(const crypto::SecretRing& ring, crypto::KeySource* nonces,
                  const proto::TargetSecrets& secrets, proto::FeedTarget* target) {
    seal_into_row(ring, nonces, secrets, crypto::for_feed_target(target->name()), target);
}

Result<proto::TargetSecrets> open_secrets(const crypto::SecretRing& ring,
                                          const proto::FeedTarget& target) {
    return open_from_row(ring, crypto::for_feed_target(target.name()), target);
}

void seal_secrets(const crypto::SecretRing& ring, crypto::KeySource* nonces,
                  const proto::TargetSecrets& secrets, proto::AlertDestination* alert) {
    seal_into_row(ring, nonces, secrets, crypto::for_alert(alert->name()), alert);
}

Result<proto::TargetSecrets> open_secrets(const crypto::SecretRing& ring,
                                          const proto::AlertDestination& alert) {
    return open_from_row(ring, crypto::for_alert(alert.name()), alert);
}

Result<proto::TargetSecrets> remaining_secrets(const crypto::SecretRing& ring,
                                               const proto::FeedTarget& target) {
    auto secrets = open_secrets(ring, target);
    if (!secrets && secrets.error().code == Code::kCorrupt) return proto::TargetSecrets{};
    return secrets;
}

}  // namespace hamster::feed
