#include "feed/webhooks/authentication.h"

#include <gtest/gtest.h>

#include "base/encoding.h"

namespace hamster::feed::proofs_test {
namespace {

TEST(WebhookProofs, ATokenIsSentAsMinioSendsIt) {
    EXPECT_EQ(authorization_of("abc"), "Bearer abc");
    EXPECT_EQ(authorization_of(" Bearer abc\r\n"), "Bearer abc");
    EXPECT_EQ(authorization_of("Splunk abc"), "Splunk abc");
    for (const char* token : {" ", "a b c", "a\r\nHost:b", "a\tb", "\xC3\xA4"}) {
        EXPECT_FALSE(authorization_of(token)) << token;
    }
}

// The example that the libraries of Standard Webhooks are tested with.
TEST(WebhookProofs, TheSignatureIsTheStandardOne) {
    const auto key = signing_key_in("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw");
    ASSERT_TRUE(key);
    EXPECT_EQ(webhook_signature(*key, "msg_p5jXN8AQM9LWM0D4loKWxJek", 1614265330,
                                R"({"test": 2432232314})"),
              "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
}

TEST(WebhookProofs, ASecretHasOneForm) {
    const auto of_size = [](std::size_t size) {
        return base::base64_encode(base::as_bytes(std::string(size, 'k')));
    };
    EXPECT_EQ(signing_key_in("whsec_" + of_size(64)), std::string(64, 'k'));
    EXPECT_FALSE(signing_key_in("whsec_" + of_size(65)));
    EXPECT_FALSE(signing_key_in("whsec_" + of_size(23)));
    EXPECT_FALSE(signing_key_in(of_size(32)));
    EXPECT_FALSE(signing_key_in("whsec_" + std::string(32, '!')));
    crypto::OsKeySource keys;
    EXPECT_TRUE(signing_key_in(new_signing_secret(&keys)));
}

}  // namespace
}  // namespace hamster::feed::proofs_test
