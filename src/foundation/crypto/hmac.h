// HMAC-SHA256 for a key that is used many times, such as a master key from which other keys are
// derived. The two blocks that depend only on the key are hashed once, in the constructor, which
// saves half of the work for a short message. Thread-safe.
#pragma once

#include <array>
#include <cstddef>

#include "base/bytes.h"
#include "crypto/key.h"

namespace hamster::crypto {

// As secret as the key, and wiped like one.
class HmacKey {
  public:
    explicit HmacKey(const Key256& key);
    HmacKey(const HmacKey&) = default;
    HmacKey& operator=(const HmacKey&) = default;
    ~HmacKey();

    // The HMAC of `message`, as a key.
    [[nodiscard]] Key256 derive(base::Bytes message) const;

  private:
    using State = std::array<std::byte, 112>;  // OpenSSL's SHA256_CTX
    State inner_{};
    State outer_{};
};

}  // namespace hamster::crypto
