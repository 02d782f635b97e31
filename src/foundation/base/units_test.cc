#include "base/units.h"

#include <gtest/gtest.h>

namespace hamster::base {
namespace {

TEST(Units, Sizes) {
    EXPECT_EQ(parse_bytes("0"), 0U);
    EXPECT_EQ(parse_bytes("4096"), 4096U);
    EXPECT_EQ(parse_bytes("500GiB"), 500ULL << 30);
    EXPECT_EQ(parse_bytes("500G"), 500ULL << 30);
    EXPECT_EQ(parse_bytes("1.5 TiB"), 3ULL << 39);
    EXPECT_EQ(parse_bytes("2TB"), 2'000'000'000'000U);
    EXPECT_EQ(parse_bytes("0.05kB"), 50U);
    EXPECT_EQ(parse_bytes("1.00K"), 1024U);
    EXPECT_EQ(parse_bytes("10gb"), 10'000'000'000U);
    EXPECT_EQ(parse_bytes("1gib"), 1ULL << 30);
    for (const char* bad : {"", "GiB", "-1", "1.5", "1.G", ".5G", "1..5G", "1gi", "1GiBs", "1E",
                            "0.0001G", "5000PiB", "18446744073709551615"}) {
        EXPECT_FALSE(parse_bytes(bad)) << bad;
    }
}

}  // namespace
}  // namespace hamster::base
