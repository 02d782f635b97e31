// Envelope encryption for object data. Every encrypted body (the bytes of an object or part) has a
// data key of its own. These functions encrypt ("seal") that key under a master key or under the
// key that the client provided (SSE-C), so that it can be stored in the metadata, and decrypt it
// again. The format is described in docs/formats/encryption.md. Thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "crypto/hmac.h"
#include "crypto/key.h"
#include "crypto/random.h"

namespace hamster::crypto {

// Nonces are random, which limits how much one key may encrypt. So each data key is encrypted under
// a key of its own, derived from `master` and a random salt.
std::string seal_body_key(KeySource* random, const HmacKey& master, const Key256& key);
// Fails with kUnsupported for a newer format, and with kCorrupt if the data is damaged or was
// encrypted under another key.
Result<Key256> open_body_key(const HmacKey& master, std::string_view sealed);

}  // namespace hamster::crypto
