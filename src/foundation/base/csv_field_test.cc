#include "base/csv_field.h"

#include <gtest/gtest.h>

namespace hamster::base {
namespace {

TEST(CsvText, StaysText) {
    EXPECT_EQ(csv_field("a/b.txt"), "a/b.txt");
    EXPECT_EQ(csv_field(""), "");
    EXPECT_EQ(csv_field("a,b \"c\""), "\"a,b \"\"c\"\"\"");
    EXPECT_EQ(csv_field("two\nlines"), "\"two\nlines\"");
    EXPECT_EQ(csv_field("=1+1"), "'=1+1");
    EXPECT_EQ(csv_field("@SUM(A1,A2)"), "\"'@SUM(A1,A2)\"");
    EXPECT_EQ(csv_field("'quoted"), "''quoted");
}

TEST(CsvText, NoFormulaHidesBehindBlanksOrOtherSeparators) {
    EXPECT_EQ(csv_field("a;=5"), "\"a;=5\"");
    EXPECT_EQ(csv_field("a\t=5"), "\"a\t=5\"");
    EXPECT_EQ(csv_field("  =3"), "'  =3");
    EXPECT_EQ(csv_field(" a=3"), " a=3");
    EXPECT_EQ(csv_field(" "), " ");
}

}  // namespace
}  // namespace hamster::base
