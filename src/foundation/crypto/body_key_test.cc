#include "crypto/body_key.h"

#include <gtest/gtest.h>

#include "crypto/digest.h"
#include "crypto/seal.h"

namespace hamster::crypto {
namespace {

TEST(BodyKey, IsASaltAndASecretUnderItsHmac) {
    OsKeySource random;
    const Key256 master = random.key();
    const Key256 key = random.key();
    const HmacKey prepared(master);
    const std::string sealed = seal_body_key(&random, prepared, key);
    const Bytes bytes = base::as_bytes(sealed);
    const std::string derived = hmac_sha256(master.bytes(), bytes.first(16));
    const auto under = Key256::from_bytes(base::as_bytes(derived));
    EXPECT_EQ(open(under.value(), bytes.subspan(16), base::as_bytes("body key")).value(),
              base::as_text(key.bytes()));
    EXPECT_EQ(open_body_key(prepared, sealed).value(), key);
    EXPECT_NE(seal_body_key(&random, prepared, key).substr(0, 16), sealed.substr(0, 16));
}

TEST(BodyKey, OpensOnlyUnchangedAndWithItsMasterKey) {
    OsKeySource random;
    const HmacKey master(random.key());
    const std::string sealed = seal_body_key(&random, master, random.key());
    EXPECT_FALSE(open_body_key(HmacKey(random.key()), sealed));
    EXPECT_FALSE(open_body_key(master, sealed + "x"));
    for (std::size_t i = 0; i < sealed.size(); ++i) {
        std::string changed = sealed;
        changed[i] ^= 1;
        EXPECT_FALSE(open_body_key(master, changed)) << i;
        EXPECT_FALSE(open_body_key(master, sealed.substr(0, i))) << i;
    }
}

}  // namespace
}  // namespace hamster::crypto
