// Verifies the signatures of JSON Web Tokens (RFC 7518 section 3), such as the ID tokens of an
// OpenID Connect provider, with OpenSSL. It supports RSA and elliptic-curve keys. Parsing the token
// and checking its claims are left to the caller. Thread-safe.
#pragma once

#include <string>
#include <string_view>

namespace hamster::crypto {

// A public key, with the fields of a JSON Web Key. Numbers are big endian.
struct JsonWebKey {
    std::string id;
    std::string algorithm;  // the only algorithm allowed; empty: any that fits the key
    std::string modulus;    // RSA
    std::string exponent;
    std::string curve;  // EC: P-256, P-384 or P-521
    std::string point;  // x, then y
};

// Whether the algorithm is supported: RS256 to ES512. `none` and those with a shared secret are
// not.
bool is_jwt_algorithm(std::string_view algorithm);
// Whether `signature` is valid for `text`. Also returns false if the key is malformed, weak or of
// the wrong type.
bool verify_jwt_signature(const JsonWebKey& key, std::string_view algorithm, std::string_view text,
                          std::string_view signature);

}  // namespace hamster::crypto
