#include "base/log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

#include "base/log_record.h"
#include "base/node_names.h"

namespace hamster::base {
namespace {

constexpr std::uint64_t kNow = 1795358630123;

std::string human(LogLevel level, std::string_view message) {
    return format_log_line(LogFormat::kHuman, kNow, level, "s3", message);
}
std::string json(std::string_view message) {
    return format_log_line(LogFormat::kJson, kNow, LogLevel::kWarn, "s3", message);
}
std::string json_line(std::string_view message) {
    return std::string(
               R"({"time":"2026-11-22T14:43:50.123Z","level":"warn","room":"s3","message":")") +
           std::string(message) + "\"}\n";
}

TEST(LogFormat, Human) {
    EXPECT_EQ(human(LogLevel::kInfo, "ready"), "2026-11-22T14:43:50.123Z INFO  s3  ready\n");
    EXPECT_EQ(human(LogLevel::kError, "bad"), "2026-11-22T14:43:50.123Z ERROR s3  bad\n");
    EXPECT_EQ(human(LogLevel::kDebug, "é"), "2026-11-22T14:43:50.123Z DEBUG s3  é\n");
}

TEST(LogFormat, HumanCannotForgeALine) {
    EXPECT_EQ(human(LogLevel::kWarn, "a\nb\r\x1b[2J\x7f"),
              "2026-11-22T14:43:50.123Z WARN  s3  a\\nb\\r\\u001b[2J\\u007f\n");
}

TEST(LogFormat, Json) {
    EXPECT_EQ(json("ready"), json_line("ready"));
    EXPECT_EQ(json("say \"hi\" \\ \t\n"), json_line(R"(say \"hi\" \\ \t\n)"));
    EXPECT_EQ(json(std::string_view("\0\x1f", 2)), json_line(R"(\u0000\u001f)"));
    EXPECT_EQ(json("é€😀"), json_line("é€😀"));
}

TEST(LogFormat, JsonReplacesInvalidUtf8) {
    EXPECT_EQ(json("a\xff\xe2\x82z"), json_line(R"(a\ufffd\ufffd\ufffdz)"));
    EXPECT_EQ(json("\xed\xa0\x80"), json_line(R"(\ufffd\ufffd\ufffd)"));
}

TEST(LogFormat, NothingReachesATerminalThatItWouldObey) {
    const std::string text = "\xc2\x9b \xe2\x80\xa8 \xe2\x80\xae\xe2\x80\xac \x9b";
    EXPECT_EQ(json(text), json_line(R"(\u009b \u2028 \u202e\u202c \ufffd)"));
    EXPECT_THAT(human(LogLevel::kInfo, text),
                testing::EndsWith(" \\u009b \\u2028 \\u202e\\u202c \\ufffd\n"));
}

TEST(LogRecord, HasFieldsInBothFormats) {
    LogRecord record = LogRecord::of_change("Do", "not found");
    record.text("user", "ada").text("none", "").text("key", "a b=\"c\"\n").number("uid", 7);
    record.flag("no", false).flag("yes", true).object("empty", "{}");
    record.object("arguments", "{\"a\":\"\\n\xff\"}");
    EXPECT_EQ(record.line(LogFormat::kHuman, kNow),
              R"(2026-11-22T14:43:50.123Z INFO  change  Do not_found user=ada key="a b=\"c\"\n" )"
              R"(uid=7 yes=true arguments={"a":"\n\ufffd"})"
              "\n");
    EXPECT_EQ(record.line(LogFormat::kJson, kNow),
              R"({"time":"2026-11-22T14:43:50.123Z","level":"info","room":"change",)"
              R"("message":"Do not_found","operation":"Do","result":"not_found","user":"ada",)"
              R"("key":"a b=\"c\"\n","uid":7,"yes":true,"arguments":{"a":"\n\ufffd"}})"
              "\n");
}

TEST(LogRecord, CutsALongValueAndSaysSo) {
    const std::string most(LogRecord::kMaxValueBytes, 'x');
    const auto line_with = [](const std::string& value) {
        return LogRecord("s3", "").text("a", value).line(LogFormat::kHuman, kNow);
    };
    EXPECT_THAT(line_with(most), testing::EndsWith(" a=" + most + "\n"));
    EXPECT_THAT(line_with(most + "y"), testing::EndsWith(" a_cut=" + most + "\n"));
    EXPECT_THAT(LogRecord("s3", "").object("a", "[\"" + most + "\"]").line(LogFormat::kJson, kNow),
                testing::HasSubstr(R"("a_cut":"[\"xxx)"));
}

struct Line {
    LogLevel level;
    std::string module_name;
    std::string message;
    bool operator==(const Line&) const = default;
};
std::vector<Line>* g_lines = nullptr;

class LogSinkTest : public testing::Test {
  protected:
    void SetUp() override {
        g_lines = &lines_;
        set_log_sink([](LogLevel level, std::string_view module_name, std::string_view message) {
            g_lines->push_back({level, std::string(module_name), std::string(message)});
        });
    }
    void TearDown() override {
        set_log_sink(nullptr);
        configure_log(LogLevel::kInfo, LogFormat::kHuman);
    }
    std::vector<Line> lines_;
};

TEST_F(LogSinkTest, LevelsFilter) {
    LOG_DEBUG("s3", "no {}", 1);
    LOG_INFO("s3", "yes {}", 2);
    LOG_ERROR("wal", "yes");
    EXPECT_THAT(lines_, testing::ElementsAre(Line{LogLevel::kInfo, "s3", "yes 2"},
                                             Line{LogLevel::kError, "wal", "yes"}));
    configure_log(LogLevel::kError, LogFormat::kHuman);
    LOG_WARN("s3", "no");
    EXPECT_EQ(lines_.size(), 2U);
    configure_log(LogLevel::kOff, LogFormat::kHuman);
    LOG_ERROR("s3", "no");
    log_line(LogLevel::kOff, "s3", "no");
    EXPECT_EQ(lines_.size(), 2U);
    configure_log(LogLevel::kDebug, LogFormat::kHuman);
    LOG_DEBUG("s3", "yes");
    EXPECT_EQ(lines_.size(), 3U);
}

TEST_F(LogSinkTest, RecordsAreWrittenAtEveryLevel) {
    configure_log(LogLevel::kError, LogFormat::kHuman);
    LogRecord::of_change("Do", "ok").number("uid", 0).write();
    EXPECT_THAT(lines_, testing::ElementsAre(Line{LogLevel::kInfo, "change", "Do ok uid=0"}));
}

TEST_F(LogSinkTest, NodesHaveNames) {
    NodeId one;
    one.raw.fill(std::byte{0xA1});
    NodeId other;
    other.raw.fill(std::byte{0xB2});
    name_node(one, "n1");
    name_node(other, "");
    LOG_INFO("meta", "node {} leads, node {} follows, node", one.hex(), other.hex());
    name_node(one, "first");
    LOG_INFO("meta", "blob {} on node {}", one.hex(), one.hex());
    EXPECT_THAT(lines_, testing::ElementsAre(
                            Line{LogLevel::kInfo, "meta",
                                 "node n1 leads, node " + other.hex() + " follows, node"},
                            Line{LogLevel::kInfo, "meta", "blob " + one.hex() + " on node first"}));
}

TEST(Log, WritesOneLineToStderr) {
    testing::internal::CaptureStderr();
    configure_log(LogLevel::kInfo, LogFormat::kJson);
    LOG_INFO("node", "up");
    configure_log(LogLevel::kInfo, LogFormat::kHuman);
    LOG_INFO("node", "down");
    const std::string written = testing::internal::GetCapturedStderr();
    EXPECT_THAT(written, testing::MatchesRegex("\\{\"time\":\"[0-9T:.-]+Z\",\"level\":\"info\","
                                               "\"room\":\"node\",\"message\":\"up\"\\}\n"
                                               "[0-9T:.-]+Z INFO  node  down\n"));
}

}  // namespace
}  // namespace hamster::base
