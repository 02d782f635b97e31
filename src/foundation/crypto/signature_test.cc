#include "crypto/signature.h"

#include <gtest/gtest.h>

#include "base/encoding.h"

namespace hamster::crypto {
namespace {

TEST(Ed25519Signature, IsThatOfRfc8032Test2) {
    const std::string seed =
        base::hex_decode("4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb")
            .value_or("");
    const SigningKey key(Key256::from_bytes(base::as_bytes(seed)).value_or(Key256()));
    const std::string signature = signature_of(key, base::as_bytes("r"));
    EXPECT_EQ(base::hex_encode(base::as_bytes(signature)),
              "92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da"
              "085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00");
    const auto holds = [](std::string_view by, std::string_view text, std::string_view with) {
        return is_signed_by(base::as_bytes(by), base::as_bytes(text), base::as_bytes(with));
    };
    EXPECT_TRUE(holds(key.public_key(), "r", signature));
    EXPECT_FALSE(holds(key.public_key(), "s", signature));
    EXPECT_FALSE(holds(key.public_key(), "r", signature.substr(1)));
    EXPECT_FALSE(holds("short", "r", signature));
}

}  // namespace
}  // namespace hamster::crypto
