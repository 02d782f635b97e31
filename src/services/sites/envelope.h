// Encrypts and authenticates the messages between two paired sites with AES-256-GCM, so that no
// proxy between them can read or change one. The key is derived from the secret of the pairing. A
// response is bound to its request, and decrypts only together with it. No I/O, but sealing draws a
// random nonce. The format is in docs/formats/sites.md.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "crypto/key.h"
#include "crypto/random.h"

namespace hamster::sites {

// Derives a key for one purpose from `secret_key`, which is SiteToken::secret_key().
crypto::Key256 key_of_pairing(std::string_view secret_key, std::string_view purpose);

class Envelopes {
  public:
    explicit Envelopes(std::string_view secret_key)
        : key_(key_of_pairing(secret_key, "site envelope")) {}

    // For a response, `answers` is the envelope of the request. For a request it is empty.
    [[nodiscard]] std::string seal(crypto::KeySource* nonces, std::string_view content,
                                   std::string_view answers = {}) const;
    // Fails with kCorrupt if the envelope is malformed or not authentic.
    [[nodiscard]] Result<std::string> open(std::string_view envelope,
                                           std::string_view answers = {}) const;

  private:
    crypto::Key256 key_;
};

}  // namespace hamster::sites
