// Creates and verifies Ed25519 signatures of whole messages (RFC 8032). The audit export signs its
// files with them. Signing is deterministic: the same key and message always give the same
// signature. Thread-safe.
#pragma once

#include <cstddef>
#include <string>

#include "crypto/certificate.h"

namespace hamster::crypto {

inline constexpr std::size_t kPublicKeyBytes = 32;
inline constexpr std::size_t kSignatureBytes = 64;

std::string signature_of(const SigningKey& key, Bytes message);
// Also returns false if the key or the signature is malformed.
bool is_signed_by(Bytes public_key, Bytes message, Bytes signature);

}  // namespace hamster::crypto
