// Converts certificates, keys and signing requests between DER and PEM. Decoding follows the strict
// form of RFC 7468: exactly one block, with nothing but white space around it. There is also a
// filter for the CA files that operators supply. No I/O; usable on any thread.
#pragma once

#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"

namespace hamster::crypto {

// `label` is what stands after BEGIN: "CERTIFICATE".
std::string pem_encode(std::string_view label, base::Bytes der);
// Fails with kInvalid unless `text` is one block of that label, of at most kMaxPem bytes.
Result<std::string> pem_decode(std::string_view label, std::string_view text);
// Returns only the certificates of a CA file, as PEM. Everything else is dropped, because it may be
// a private key. Fails with kInvalid if there is no certificate, or a damaged one. The error's
// context begins with "it", and quotes none of the input.
Result<std::string> only_certificates(std::string_view text);

}  // namespace hamster::crypto
