#include "crypto/random.h"

#include <sys/random.h>

#include <cerrno>

#include "base/assert.h"

namespace hamster::crypto {

void random_bytes(MutableBytes out) {
    while (!out.empty()) {
        const ssize_t n = ::getrandom(out.data(), out.size(), 0);
        if (n < 0 && errno == EINTR) continue;
        HAMSTER_ASSERT(n > 0, errno);
        out = out.subspan(static_cast<std::size_t>(n));
    }
}

Key256 KeySource::key() {
    Key256 key;
    fill(key.raw);
    return key;
}

}  // namespace hamster::crypto
