// Ed25519 signatures of whole messages (RFC 8032). The same key and message always give the same
// signature. Pure; any thread.
#pragma once

#include <cstddef>
#include <string>

#include "crypto/certificate.h"

namespace hamster::crypto {

inline constexpr std::size_t kPublicKeyBytes = 32;
inline constexpr std::size_t kSignatureBytes = 64;

std::string signature_of(const SigningKey& key, Bytes message);
// False, too, for a key or a signature that is malformed.
bool is_signed_by(Bytes public_key, Bytes message, Bytes signature);

}  // namespace hamster::crypto
