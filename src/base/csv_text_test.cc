#include "base/csv_text.h"

#include <gtest/gtest.h>

namespace hamster::base {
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

TEST(CsvText, NoFormulaHidesBehindBlanksOrOtherSeparators) {
    EXPECT_EQ(csv_text("a;=5"), "\"a;=5\"");
    EXPECT_EQ(csv_text("a\t=5"), "\"a\t=5\"");
    EXPECT_EQ(csv_text("  =3"), "'  =3");
    EXPECT_EQ(csv_text(" a=3"), " a=3");
    EXPECT_EQ(csv_text(" "), " ");
}

}  // namespace
}  // namespace hamster::base
