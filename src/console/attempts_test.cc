#include "console/attempts.h"

#include <gtest/gtest.h>

namespace hamster::console {
namespace {

void use_up_key(Attempts* attempts, std::string_view address) {
    for (std::uint64_t i = 0; i < Attempts::kOfKey.burst; ++i) {
        ASSERT_EQ(attempts->begin(address, "KEY", 0), 0U);
    }
}

TEST(Attempts, GuessesAtOneKeyMustWait) {
    Attempts attempts;
    use_up_key(&attempts, "192.0.2.1");
    EXPECT_EQ(attempts.begin("192.0.2.1", "KEY", 0), Attempts::kOfKey.every_ms);
    EXPECT_EQ(attempts.begin("192.0.2.1", "OTHER", 0), 0U);
    EXPECT_EQ(attempts.begin("192.0.2.2", "KEY", 0), 0U);
    EXPECT_EQ(attempts.begin("192.0.2.1", "KEY", Attempts::kOfKey.every_ms), 0U);
    EXPECT_NE(attempts.begin("192.0.2.1", "KEY", Attempts::kOfKey.every_ms), 0U);
}

TEST(Attempts, SuccessesCountOnlyForTheAddress) {
    Attempts attempts;
    for (std::uint64_t i = 0; i < Attempts::kOfAddress.burst; ++i) {
        ASSERT_EQ(attempts.begin("192.0.2.1", "KEY", 0), 0U);
        attempts.succeed("192.0.2.1", "KEY");
    }
    EXPECT_EQ(attempts.begin("192.0.2.1", "KEY", 0), Attempts::kOfAddress.every_ms);
}

TEST(Attempts, ANetworkOfIpv6IsOneAddress) {
    Attempts attempts;
    use_up_key(&attempts, "2001:db8::1");
    EXPECT_NE(attempts.begin("2001:db8::2:3", "KEY", 0), 0U);
    EXPECT_EQ(attempts.begin("2001:db8:0:1::1", "KEY", 0), 0U);
}

TEST(Attempts, TooManyAddressesShareOneAllowanceUntilTheyAreForgotten) {
    Attempts attempts;
    std::uint64_t allowed = 0;
    for (std::size_t i = 0; i < 2 * Attempts::kMaxKnown; ++i) {
        allowed += attempts.begin(std::to_string(i), "", 0) == 0 ? 1U : 0U;
    }
    EXPECT_EQ(allowed, Attempts::kMaxKnown + Attempts::kOfAddress.burst);
    EXPECT_EQ(attempts.begin("new", "KEY", 1000), 0U);
}

}  // namespace
}  // namespace hamster::console
