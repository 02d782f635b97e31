#include "feed/target_secrets.h"

#include <string>
#include <utility>

#include "crypto/seal_contexts.h"

namespace hamster::feed {

void seal_secrets(const crypto::SecretRing& ring, crypto::KeySource* nonces,
                  const proto::TargetSecrets& secrets, proto::FeedTarget* target) {
    const std::string plain = secrets.SerializeAsString();
    const std::string sealed_for = crypto::for_feed_target(target->name());
    auto sealed = ring.seal(nonces, base::as_bytes(plain), base::as_bytes(sealed_for));
    target->set_sealed_secrets(std::move(sealed.bytes));
    target->set_secret(sealed.secret);
}

Result<proto::TargetSecrets> open_secrets(const crypto::SecretRing& ring,
                                          const proto::FeedTarget& target) {
    const std::string sealed_for = crypto::for_feed_target(target.name());
    TRY_ASSIGN(const std::string plain,
               ring.open(base::as_bytes(target.sealed_secrets()), base::as_bytes(sealed_for)));
    proto::TargetSecrets secrets;
    if (!secrets.ParseFromString(plain)) {
        return fail(Code::kCorrupt, "the secrets of " + target.name() + " cannot be read");
    }
    return secrets;
}

Result<proto::TargetSecrets> remaining_secrets(const crypto::SecretRing& ring,
                                               const proto::FeedTarget& target) {
    auto secrets = open_secrets(ring, target);
    if (!secrets && secrets.error().code == Code::kCorrupt) return proto::TargetSecrets{};
    return secrets;
}

}  // namespace hamster::feed
