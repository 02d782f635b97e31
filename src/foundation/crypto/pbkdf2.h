// Derives a 256-bit key from a secret that a person may have chosen, and that may therefore be
// weak. The derivation is slow on purpose, to make guessing expensive. Thread-safe.
#pragma once

#include <cstdint>

#include "base/bytes.h"
#include "crypto/key.h"

namespace hamster::crypto {

// PBKDF2 with HMAC-SHA256 (RFC 8018). 100,000 rounds take some 20 ms.
Key256 pbkdf2_sha256(base::Bytes secret, base::Bytes salt, std::uint32_t rounds);

}  // namespace hamster::crypto
