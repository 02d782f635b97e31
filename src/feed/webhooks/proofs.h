// What shows a receiver that a request is ours: a token, as MinIO sends it, and a signature, as
// Standard Webhooks 1.0 defines it (standardwebhooks.com). No error quotes a secret. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"
#include "crypto/random.h"

namespace hamster::feed {

// The value of Authorization. One word is a bearer token; two are a scheme and its value. kInvalid.
Result<std::string> authorization_of(std::string_view token);

// The key in a secret as people hold it: whsec_ and base64. kInvalid.
Result<std::string> signing_key_in(std::string_view secret);
std::string new_signing_secret(crypto::KeySource* keys);

// The value of webhook-signature.
std::string webhook_signature(std::string_view key, std::string_view id, std::uint64_t unix_seconds,
                              std::string_view body);

}  // namespace hamster::feed
