// The pairing token, and its text form. `hamster site pair URL` prints it at the first site, and
// the operator enters it at the second site, which then becomes the first one's read-only replica.
// It holds the secret from which all keys of the pairing are derived. No I/O. The format is in
// docs/formats/sites.md.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "base/result.h"
#include "crypto/key.h"

namespace hamster::sites {

struct SiteToken {
    base::UserId pairing = {};
    base::ClusterId cluster = {};  // of the first site
    std::uint64_t generation = 0;  // of the first site; each promotion raises it
    crypto::Key256 secret = {};

    // The secret key with which the first site signs its requests. All other keys derive from it.
    [[nodiscard]] std::string secret_key() const;
    bool operator==(const SiteToken&) const = default;
};

// Returns the token as one word that needs no quotes. It is a secret as long as the pairing lasts.
std::string write_site_token(const SiteToken& token);
// Ignores white space around the token. Fails with kInvalid, whose message says what to do and
// quotes nothing.
Result<SiteToken> read_site_token(std::string_view text);

}  // namespace hamster::sites
