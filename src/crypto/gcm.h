// AES-256-GCM of OpenSSL: one key, one message after the other. The key is wiped at the end. One
// user at a time.
#pragma once

#include <array>
#include <cstddef>
#include <memory>

#include "base/bytes.h"
#include "crypto/key.h"

namespace hamster::crypto {

class Gcm {
  public:
    static constexpr std::size_t kNonceBytes = 12;
    static constexpr std::size_t kTagBytes = 16;
    using Tag = std::array<std::byte, kTagBytes>;

    explicit Gcm(const Key256& key);

    void begin_sealing(base::Bytes nonce);
    void begin_opening(base::Bytes nonce);
    // What the tag covers without being encrypted. Before update().
    void authenticate(base::Bytes bytes);
    // `in` and `out` are equally long. They begin at the same place, or do not overlap.
    void update(base::Bytes in, base::MutableBytes out);
    Tag end_sealing();
    // False: what update() gave must not be used.
    [[nodiscard]] bool end_opening(base::Bytes tag);

  private:
    struct Free {
        void operator()(void* context) const;
    };
    std::unique_ptr<void, Free> context_;
};

}  // namespace hamster::crypto
