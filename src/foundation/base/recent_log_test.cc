#include "base/recent_log.h"

#include <gtest/gtest.h>

#include "base/log.h"
#include "base/log_record.h"

namespace hamster::base {
namespace {

TEST(RecentLog, KeepsNoTextThatMayNameAnObject) {
    configure_log(LogLevel::kDebug, LogFormat::kJson);
    LOG_WARN("shards", "segment {}: {}", 7, "no space");
    LOG_WARN("transfer", "import {} fails: {}", 3, std::string("the key salaries.xls is odd"));
    LOG_DEBUG("s3", "{}", "salaries.xls");
    LogRecord("s3", "GET salaries.xls").write();
    configure_log(LogLevel::kInfo, LogFormat::kHuman);
    const std::vector<std::string> lines = recent_log_lines();
    ASSERT_GE(lines.size(), 2U);
    EXPECT_TRUE(lines[lines.size() - 2].ends_with("WARN  shards  segment 7: no space"));
    EXPECT_TRUE(lines.back().ends_with("import 3 fails: (left out)")) << lines.back();
}

TEST(RecentLog, IsBounded) {
    for (std::size_t i = 0; i < kRecentLogLines; ++i) keep_log_line(std::to_string(i));
    keep_log_line("long " + std::string(5000, 'x'));
    const std::vector<std::string> lines = recent_log_lines();
    EXPECT_EQ(lines.size(), kRecentLogLines);
    EXPECT_EQ(lines.front(), "1");
    EXPECT_EQ(lines.back(), "long ...");
}

}  // namespace
}  // namespace hamster::base
