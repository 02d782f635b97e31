#include "crypto/xxhash_state.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "base/assert.h"
#include "base/encoding.h"

namespace hamster::crypto {

namespace {

XXH64_state_t* as_64(void* state) { return static_cast<XXH64_state_t*>(state); }
XXH3_state_t* as_3(void* state) { return static_cast<XXH3_state_t*>(state); }

void reset(DigestKind kind, void* state) {
    const XXH_errorcode done = kind == DigestKind::kXxHash64  ? XXH64_reset(as_64(state), 0)
                               : kind == DigestKind::kXxHash3 ? XXH3_64bits_reset(as_3(state))
                                                              : XXH3_128bits_reset(as_3(state));
    HAMSTER_ASSERT(done == XXH_OK);
}

}  // namespace

void* new_xxhash(DigestKind kind) {
    void* state = nullptr;
    if (kind == DigestKind::kXxHash64) {
        state = XXH64_createState();
    } else {
        state = XXH3_createState();
    }
    HAMSTER_ASSERT(state != nullptr);
    reset(kind, state);
    return state;
}

void free_xxhash(DigestKind kind, void* state) {
    if (kind == DigestKind::kXxHash64) {
        XXH64_freeState(as_64(state));
    } else {
        XXH3_freeState(as_3(state));
    }
}

void update_xxhash(DigestKind kind, void* state, Bytes bytes) {
    const XXH_errorcode done = kind == DigestKind::kXxHash64
                                   ? XXH64_update(as_64(state), bytes.data(), bytes.size())
                               : kind == DigestKind::kXxHash3
                                   ? XXH3_64bits_update(as_3(state), bytes.data(), bytes.size())
                                   : XXH3_128bits_update(as_3(state), bytes.data(), bytes.size());
    HAMSTER_ASSERT(done == XXH_OK);
}

std::string finish_xxhash(DigestKind kind, void* state) {
    std::string out;
    if (kind == DigestKind::kXxHash128) {
        const XXH128_hash_t hash = XXH3_128bits_digest(as_3(state));
        base::put_be64(out, hash.high64);
        base::put_be64(out, hash.low64);
    } else {
        base::put_be64(out, kind == DigestKind::kXxHash64 ? XXH64_digest(as_64(state))
                                                          : XXH3_64bits_digest(as_3(state)));
    }
    reset(kind, state);
    return out;
}

}  // namespace hamster::crypto
