#include "cli/text/usage_text.h"

#include <gtest/gtest.h>

namespace hamster::cli {
namespace {

TEST(UsageText, Sizes) {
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

TEST(UsageText, ShowsBucketsAndOwnersAndWhatIsNotCountedYet) {
    const admin::UsageRow logs{.name = "logs",
                               .owner = "ada",
                               .objects = 2,
                               .versions = 3,
                               .bytes = 1023,
                               .counted = true,
                               .quota = admin::QuotaLimits{.bytes = 1024, .objects = 0}};
    const admin::UsageRow ada{.name = "ada", .buckets = 1};
    EXPECT_EQ(usage_text(admin::kUsageCounted, {logs}, {}),
              "BUCKET  OWNER  OBJECTS  VERSIONS  MARKERS  UPLOADS   BYTES  LOCKED  QUOTA\n"
              "logs    ada          2         3        0        0  1023 B     0 B  "
              "1.0 KiB (99 %), 0 objects (full)");
    const std::string counting = usage_text(admin::kUsageCounting, {logs}, {ada});
    EXPECT_TRUE(counting.contains("\nada *  "));
    EXPECT_TRUE(counting.contains("still being counted"));
}

TEST(UsageText, SaysWhenAQuotaIsExceededAlready) {
    admin::QuotaInfo quota{.of = "user", .name = "ada", .used_bytes = 10};
    EXPECT_EQ(quota_text(quota), "The user ada has no quota.");
    quota.limits.bytes = 10;
    EXPECT_EQ(quota_text(quota),
              "OF    NAME  BYTES                 OBJECTS\nuser  ada   10 B of 10 B (100 %)  -");
    quota.limits.bytes = 9;
    EXPECT_TRUE(quota_text(quota).contains("holds more than that already"));
    quota.limits.requests_per_second = 5;
    EXPECT_TRUE(quota_text(quota).contains("on each node by itself"));
}

}  // namespace
}  // namespace hamster::cli
