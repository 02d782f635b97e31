#include "console/sign_in_limiter.h"

#include <gtest/gtest.h>

namespace hamster::console {
namespace {

void use_up_key(SignInLimiter* attempts, std::string_view address) {
    for (std::uint64_t i = 0; i < SignInLimiter::kOfKey.burst; ++i) {
        ASSERT_EQ(attempts->begin(address, "KEY", 0), 0U);
    }
}

TEST(SignInLimiter, GuessesAtOneKeyMustWait) {
    SignInLimiter attempts;
    use_up_key(&attempts, "192.0.2.1");
    EXPECT_EQ(attempts.begin("192.0.2.1", "KEY", 0), SignInLimiter::kOfKey.every_ms);
    EXPECT_EQ(attempts.begin("192.0.2.1", "OTHER", 0), 0U);
    EXPECT_EQ(attempts.begin("192.0.2.2", "KEY", 0), 0U);
    EXPECT_EQ(attempts.begin("192.0.2.1", "KEY", SignInLimiter::kOfKey.every_ms), 0U);
    EXPECT_NE(attempts.begin("192.0.2.1", "KEY", SignInLimiter::kOfKey.every_ms), 0U);
}

TEST(SignInLimiter, SuccessesCountOnlyForTheAddress) {
    SignInLimiter attempts;
    for (std::uint64_t i = 0; i < SignInLimiter::kOfAddress.burst; ++i) {
        ASSERT_EQ(attempts.begin("192.0.2.1", "KEY", 0), 0U);
        attempts.succeed("192.0.2.1", "KEY");
    }
    EXPECT_EQ(attempts.begin("192.0.2.1", "KEY", 0), SignInLimiter::kOfAddress.every_ms);
}

TEST(SignInLimiter, ANetworkOfIpv6IsOneAddress) {
    SignInLimiter attempts;
    use_up_key(&attempts, "2001:db8::1");
    EXPECT_NE(attempts.begin("2001:db8::2:3", "KEY", 0), 0U);
    EXPECT_EQ(attempts.begin("2001:db8:0:1::1", "KEY", 0), 0U);
}

TEST(SignInLimiter, TooManyAddressesShareOneAllowanceUntilTheyAreForgotten) {
    SignInLimiter attempts;
    std::uint64_t allowed = 0;
    for (std::size_t i = 0; i < 2 * SignInLimiter::kMaxKnown; ++i) {
        allowed += attempts.begin(std::to_string(i), "", 0) == 0 ? 1U : 0U;
    }
    EXPECT_EQ(allowed, SignInLimiter::kMaxKnown + SignInLimiter::kOfAddress.burst);
    EXPECT_EQ(attempts.begin("new", "KEY", 1000), 0U);
}

}  // namespace
}  // namespace hamster::console
