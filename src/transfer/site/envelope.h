// Seals what two sites say to each other, so that nobody on the way can read or change it. An
// answer opens only with the message that it answers. Pure but for the nonce. Format:
// docs/formats/sites.md.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "crypto/key.h"
#include "crypto/random.h"

namespace hamster::transfer {

// `secret_key`: SiteToken::secret_key().
crypto::Key256 key_of_pairing(std::string_view secret_key, std::string_view purpose);

class Envelopes {
  public:
    explicit Envelopes(std::string_view secret_key)
        : key_(key_of_pairing(secret_key, "site envelope")) {}

    // `answers`: the envelope of the message; empty: this is one.
    [[nodiscard]] std::string seal(crypto::KeySource* nonces, std::string_view content,
                                   std::string_view answers = {}) const;
    // kCorrupt
    [[nodiscard]] Result<std::string> open(std::string_view envelope,
                                           std::string_view answers = {}) const;

  private:
    crypto::Key256 key_;
};

}  // namespace hamster::transfer
