// The key of a body, sealed under a master key or a client's. Format: docs/formats/encryption.md.
// Any thread.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "crypto/hmac.h"
#include "crypto/key.h"
#include "crypto/random.h"

namespace hamster::crypto {

// Nonces are drawn by chance, so no key may seal too much: each body gets one that is derived from
// `master` and a salt.
std::string seal_body_key(KeySource* random, const HmacKey& master, const Key256& key);
// kUnsupported: a newer format. kCorrupt: damaged, or sealed under another key.
Result<Key256> open_body_key(const HmacKey& master, std::string_view sealed);

}  // namespace hamster::crypto
