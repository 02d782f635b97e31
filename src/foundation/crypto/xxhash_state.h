// The streaming xxHash functions (XXH64, XXH3 and XXH128, with seed 0) that `Digest` (digest.h)
// uses for these checksum kinds. The state is opaque: it must come from new_xxhash() with the same
// kind, and be released with free_xxhash(). A state is not thread-safe.
#pragma once

#include <string>

#include "base/bytes.h"
#include "crypto/digest.h"

namespace hamster::crypto {

void* new_xxhash(DigestKind kind);
void free_xxhash(DigestKind kind, void* state);
void update_xxhash(DigestKind kind, void* state, Bytes bytes);
// Returns the hash in big endian, and resets the state.
std::string finish_xxhash(DigestKind kind, void* state);

}  // namespace hamster::crypto
