// A thin wrapper around OpenSSL's AES-256-GCM, for streaming one message after another under one
// key. "Sealing" is authenticated encryption, and "opening" is decryption with verification of the
// tag. The caller must never use a nonce twice with the same key. The key is wiped on destruction.
// Not thread-safe.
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
    // Adds associated data, which the tag covers but which is not encrypted. Call it before
    // update().
    void authenticate(base::Bytes bytes);
    // `in` and `out` are equally long. They begin at the same place, or do not overlap.
    void update(base::Bytes in, base::MutableBytes out);
    Tag end_sealing();
    // Returns false if the tag does not match. The output of update() must then not be used.
    [[nodiscard]] bool end_opening(base::Bytes tag);

  private:
    struct Free {
        void operator()(void* context) const;
    };
    std::unique_ptr<void, Free> context_;
};

}  // namespace hamster::crypto
