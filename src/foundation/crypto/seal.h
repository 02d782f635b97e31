// Authenticated encryption of small secrets, such as users' secret keys and the data keys of
// objects, with AES-256-GCM. seal() encrypts, and open() verifies and decrypts. The format is
// described in docs/formats/secrets.md. No I/O; usable on any thread.
#pragma once

#include <cstddef>
#include <string>

#include "base/bytes.h"
#include "base/result.h"
#include "crypto/key.h"
#include "crypto/random.h"

namespace hamster::crypto {

using base::Bytes;

// How many bytes longer a sealed secret is than its plaintext: version, nonce and tag.
inline constexpr std::size_t kSealOverhead = 1 + 12 + 16;
// Longest plaintext in bytes. Secrets are keys and passwords; more is a mistake.
inline constexpr std::size_t kMaxSecret = 64 * 1024;

// `context` is authenticated but not stored. It names what the secret belongs to (such as "user"
// and an id), so that a sealed value that is moved elsewhere cannot be opened. With random nonces,
// one key may seal 2^32 secrets (NIST SP 800-38D section 8.3). `plaintext` must not exceed
// kMaxSecret.
std::string seal(KeySource* nonces, const Key256& key, Bytes plaintext, Bytes context);
// Like seal(), but takes a nonce that the caller has drawn, and appends the result to `out`.
void append_sealed(Bytes nonce, const Key256& key, Bytes plaintext, Bytes context,
                   std::string* out);

// Fails with kUnsupported for a newer format, and with kCorrupt for damaged data, a wrong key or a
// wrong context.
Result<std::string> open(const Key256& key, Bytes sealed, Bytes context);
// Like open(), but decrypts into `out`. The secret must be exactly as long as `out`.
Result<void> open_into(const Key256& key, Bytes sealed, Bytes context, MutableBytes out);

}  // namespace hamster::crypto
