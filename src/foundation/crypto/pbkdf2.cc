#include "crypto/pbkdf2.h"

#include <openssl/evp.h>

#include "base/assert.h"

namespace hamster::crypto {

Key256 pbkdf2_sha256(base::Bytes secret, base::Bytes salt, std::uint32_t rounds) {
    Key256 key;
    const int made = PKCS5_PBKDF2_HMAC(
        reinterpret_cast<const char*>(secret.data()), static_cast<int>(secret.size()),
        reinterpret_cast<const unsigned char*>(salt.data()), static_cast<int>(salt.size()),
        static_cast<int>(rounds), EVP_sha256(), static_cast<int>(Key256::kSize),
        reinterpret_cast<unsigned char*>(key.raw.data()));
    HAMSTER_ASSERT(made == 1);
    return key;
}

}  // namespace hamster::crypto
