// The credentials with which a webhook's receiver can authenticate our requests: a token in the
// Authorization header, as MinIO sends it, and an HMAC signature, as Standard Webhooks 1.0 defines
// it (standardwebhooks.com). No error quotes a secret. No I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"
#include "crypto/random.h"

namespace hamster::feed {

// Returns the value of the Authorization header. One word is a bearer token; two are a scheme and
// its value. Fails with kInvalid.
Result<std::string> authorization_of(std::string_view token);

// Decodes the key from a secret in its text form, which is whsec_ and base64. Fails with kInvalid.
Result<std::string> signing_key_in(std::string_view secret);
std::string new_signing_secret(crypto::KeySource* keys);

// Returns the value of the header webhook-signature.
std::string webhook_signature(std::string_view key, std::string_view id, std::uint64_t unix_seconds,
                              std::string_view body);

}  // namespace hamster::feed
