#include "feed/alerts/format.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <map>

#include "base/encoding.h"

namespace hamster::feed::alert_format_test {
namespace {

using Event = AlertItem::Event;
using Headers = std::map<std::string, std::string>;

AlertItem full_disk() {
    return {.name = "disk_full",
            .severity = "critical",
            .subject = "n1",
            .text = "n1 is full",
            .meaning = "Writes fail.",
            .action = "Free space.",
            .manual = "page#b",
            .began_ms = 1000};
}

AlertMessage about(std::vector<AlertItem> items, std::uint64_t active = 1) {
    return {.items = std::move(items), .active = active};
}

AlertRequest formatted(AlertFormat format, const AlertMessage& message, std::string path = "/") {
    AlertDestination destination{.format = format};
    destination.address.url.target = std::move(path);
    return format_alert(message, {"c0ffee", "n1", 2000}, destination);
}

std::string field_of(const AlertRequest& request, std::string_view name) {
    return std::string(boost::json::parse(request.body).at(name).as_string());
}

Headers headers_of(const AlertRequest& request) {
    return {request.headers.begin(), request.headers.end()};
}

TEST(AlertFormats, HaveTheseExactBytes) {
    const AlertMessage message = about({full_disk()});
    const std::string title = "Hamster n1: CRITICAL: n1 is full";
    const std::string body =
        "CRITICAL: n1 is full.\nWrites fail.\nWhat to do: Free space.\n\n"
        "1 alarm is active. See `hamster status`.";
    const std::string quoted = R"(CRITICAL: n1 is full.\nWrites fail.\nWhat to do: Free space.\n\n)"
                               "1 alarm is active. See `hamster status`.";
    EXPECT_EQ(formatted(AlertFormat::kJson, message).body,
              R"({"version":1,"kind":"alarms","cluster":"c0ffee","node":"n1",)"
              R"("time":"1970-01-01T00:00:02.000Z","severity":"critical","title":")" +
                  title + R"(","text":")" + quoted +
                  R"(","active":1,"alarms":[{"event":"began","name":"disk_full",)"
                  R"("severity":"critical","subject":"n1","text":"n1 is full",)"
                  R"("meaning":"Writes fail.","action":"Free space.","manual":"page#b",)"
                  R"("began":"1970-01-01T00:00:01.000Z","is_flapping":false}]})");
    EXPECT_EQ(formatted(AlertFormat::kText, message).body, title + "\n\n" + body);
    EXPECT_EQ(formatted(AlertFormat::kNtfy, message).body, body);
    EXPECT_EQ(
        headers_of(formatted(AlertFormat::kNtfy, message)),
        (Headers{
            {"Content-Type", "text/plain; charset=utf-8"}, {"Priority", "5"}, {"Title", title}}));
    EXPECT_EQ(formatted(AlertFormat::kSlack, message).body,
              R"({"text":")" + title + R"(\n\n)" + quoted + R"("})");
    EXPECT_EQ(
        formatted(AlertFormat::kDiscord, message).body,
        R"({"content":")" + title + R"(\n\n)" + quoted + R"(","allowed_mentions":{"parse":[]}})");
    EXPECT_EQ(formatted(AlertFormat::kGotify, message).body,
              R"({"title":")" + title + R"(","message":")" + quoted + R"(","priority":8})");
}

TEST(AlertFormats, TeamsGetsACardWithABlockForEachLine) {
    EXPECT_EQ(
        formatted(AlertFormat::kTeams, {.kind = AlertMessage::Kind::kChange, .change = "*a*"}).body,
        R"({"type":"message","attachments":[{)"
        R"("contentType":"application/vnd.microsoft.card.adaptive",)"
        R"("content":{"type":"AdaptiveCard","version":"1.2","body":[)"
        R"({"type":"RichTextBlock","inlines":[{"type":"TextRun",)"
        R"("text":"Hamster n1: alerts are being changed","weight":"Bolder"}]},)"
        R"({"type":"RichTextBlock","inlines":[{"type":"TextRun","text":"*a*"}]}]}}]})");
    const AlertItem shortest{.event = Event::kEnded, .text = "a"};
    EXPECT_LE(formatted(AlertFormat::kTeams, about(std::vector(512, shortest))).body.size(),
              28000U);
}

TEST(AlertFormats, EachEventHasItsWords) {
    const auto item = [](Event event, std::string severity, std::string text) {
        return AlertItem{.event = event, .severity = std::move(severity), .text = std::move(text)};
    };
    AlertMessage message =
        about({item(Event::kWorsened, "critical", "a"), item(Event::kContinues, "critical", "b"),
               item(Event::kBegan, "warning", "c"), item(Event::kEnded, "critical", "d"),
               item(Event::kCameAndWent, "warning", "e")},
              3);
    message.items[2].is_flapping = true;
    const AlertText all = alert_text(message, "n1");
    EXPECT_EQ(all.title, "Hamster n1: CRITICAL: a (and 4 more)");
    EXPECT_EQ(all.severity, "critical");
    EXPECT_EQ(all.body,
              "WORSE, now CRITICAL: a.\n\nSTILL CRITICAL: b.\n\nWARNING: c. It comes and goes.\n\n"
              "ENDED: d.\n\nCAME AND WENT: e.\n\n3 alarms are active. See `hamster status`.");

    const AlertText ended = alert_text(about({message.items[3]}, 0), "n1");
    EXPECT_EQ(ended.title, "Hamster n1: ENDED: d");
    EXPECT_EQ(ended.severity, "ok");
    EXPECT_EQ(ended.body, "ENDED: d.\n\nNo alarm is active.");
}

TEST(AlertFormats, ATestIsOkAndAChangeAWarning) {
    const AlertText test = alert_text({.kind = AlertMessage::Kind::kTest}, "n1");
    EXPECT_EQ(test.title, "Hamster n1: test");
    EXPECT_EQ(test.severity, "ok");
    const AlertText change =
        alert_text({.kind = AlertMessage::Kind::kChange, .change = "a\nb."}, "n1");
    EXPECT_EQ(change.title, "Hamster n1: alerts are being changed");
    EXPECT_EQ(change.severity, "warning");
    EXPECT_EQ(change.body, "a b.");
}

TEST(AlertFormats, QuotedTextStaysText) {
    AlertItem item = full_disk();
    item.text = "<!channel> @all &\r\nX: \xC3\xA4\xFF";
    const AlertMessage message = about({item});
    EXPECT_EQ(headers_of(formatted(AlertFormat::kNtfy, message)).at("Title"),
              "Hamster n1: CRITICAL: <!channel> @all &  X: ??");
    const std::string slack = field_of(formatted(AlertFormat::kSlack, message), "text");
    EXPECT_TRUE(slack.contains("&lt;!channel&gt; @\u200Ball &amp;  X")) << slack;
    EXPECT_FALSE(slack.contains('<') || slack.contains("@all")) << slack;
    EXPECT_TRUE(base::is_valid_utf8(formatted(AlertFormat::kJson, message).body));
}

TEST(AlertFormats, MeaningsGoFirstThenActionsThenItems) {
    const auto ntfy = [](std::size_t count) {
        return formatted(AlertFormat::kNtfy, about(std::vector(count, full_disk()), count)).body;
    };
    EXPECT_TRUE(ntfy(60).contains("Writes fail."));
    EXPECT_FALSE(ntfy(80).contains("Writes fail."));
    EXPECT_TRUE(ntfy(80).contains("What to do"));
    EXPECT_FALSE(ntfy(150).contains("What to do") || ntfy(150).contains(" more"));
    EXPECT_TRUE(ntfy(256).ends_with("and 85 more\n\n256 alarms are active. See `hamster status`."));
}

TEST(AlertFormats, StayWithinTheLimitsOfTheServices) {
    for (const std::string_view piece : {"x", "&", "\xE2\x82\xAC", "\xFF"}) {
        for (const std::size_t count : {1U, 3U, 40U}) {
            AlertItem item = full_disk();
            for (int i = 0; i < 1500; ++i) item.text += piece;
            const AlertMessage message = about(std::vector(count, item));
            const auto check = [](const std::string& text, std::size_t most) {
                EXPECT_LE(text.size(), most);
                EXPECT_TRUE(base::is_valid_utf8(text));
                EXPECT_TRUE(text.contains("CRITICAL: n1 is full"));
            };
            check(alert_text(message, "n1").title, 200);
            check(formatted(AlertFormat::kText, message).body, 16384);
            check(formatted(AlertFormat::kNtfy, message).body, 4000);
            check(field_of(formatted(AlertFormat::kSlack, message), "text"), 3500);
            check(field_of(formatted(AlertFormat::kSlack, message, "/api/webhooks/1/t/slack"),
                           "text"),
                  1900);
            check(field_of(formatted(AlertFormat::kSlack, message, "/api/v10/webhooks/1/t/slack"),
                           "text"),
                  1900);
            check(formatted(AlertFormat::kTeams, message).body, 28000);
            check(field_of(formatted(AlertFormat::kDiscord, message), "content"), 1900);
        }
    }
}

}  // namespace
}  // namespace hamster::feed::alert_format_test
