#include "limit/rates.h"

#include <gtest/gtest.h>

namespace hamster::limit {
namespace {

constexpr Us kStart = 1000 * kSecond;

TEST(Rates, OneSecondPassesAtOnceTenWaitAndTheRestIsRefused) {
    Rates rates;
    const Rate rate{.requests_per_s = 10};
    for (int i = 0; i < 10; ++i) EXPECT_EQ(rates.begin_request(1, rate, kStart), kStart);
    for (Us i = 1; i <= 100; ++i) {
        EXPECT_EQ(rates.begin_request(1, rate, kStart), kStart + i * kSecond / 10);
    }
    for (int i = 0; i < 1000; ++i) EXPECT_EQ(rates.begin_request(1, rate, kStart), std::nullopt);
    EXPECT_EQ(rates.begin_request(2, rate, kStart), kStart);
    const Us later = kStart + 20 * kSecond;
    EXPECT_EQ(rates.begin_request(1, rate, later), later) << "refusals cost nothing";
}

TEST(Rates, BytesDelayTheNextBytesAndTheNextRequest) {
    Rates rates;
    const Rate rate{.bytes_per_s = 1000};
    EXPECT_EQ(rates.pay_bytes(1, rate, 1000, kStart), kStart);
    EXPECT_EQ(rates.pay_bytes(1, rate, 3000, kStart), kStart + 3 * kSecond);
    EXPECT_EQ(rates.begin_request(1, rate, kStart), kStart + 3 * kSecond);
    rates.pay_bytes(1, rate, 1'000'000, kStart);
    EXPECT_EQ(rates.begin_request(1, rate, kStart), std::nullopt);
    EXPECT_EQ(rates.begin_request(1, {.bytes_per_s = 2000}, kStart), kStart) << "a new rate";
}

TEST(Rates, IdleUsersAreForgotten) {
    Rates rates;
    const Rate rate{.requests_per_s = 1};
    for (std::uint64_t user = 0; user < 100; ++user) rates.begin_request(user, rate, kStart);
    rates.begin_request(7, rate, kStart + 120 * kSecond);
    EXPECT_EQ(rates.users(), 1U);
}

}  // namespace
}  // namespace hamster::limit
