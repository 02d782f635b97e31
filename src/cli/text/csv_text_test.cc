#include "cli/text/csv_text.h"

#include <gtest/gtest.h>

namespace hamster::cli {
namespace {

TEST(CsvText, StaysText) {
    EXPECT_EQ(csv_text("a/b.txt"), "a/b.txt");
    EXPECT_EQ(csv_text(""), "");
    EXPECT_EQ(csv_text("a,b \"c\""), "\"a,b \"\"c\"\"\"");
    EXPECT_EQ(csv_text("two\nlines"), "\"two\nlines\"");
    EXPECT_EQ(csv_text("=1+1"), "'=1+1");
    EXPECT_EQ(csv_text("@SUM(A1,A2)"), "\"'@SUM(A1,A2)\"");
    EXPECT_EQ(csv_text("'quoted"), "''quoted");
}

}  // namespace
}  // namespace hamster::cli
