#include "s3/events/rules.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "meta/schema/feed.h"

namespace hamster::s3::events::rules_test {
namespace {

struct Written {
    std::string prefix = {};
    std::string suffix = {};
    std::string event = "s3:ObjectCreated:*";
    std::string arn = "arn:hamster:sqs::hook:webhook";
};

S3Result<proto::Notifications> parsed(const std::vector<Written>& rules) {
    std::string xml = "<NotificationConfiguration>";
    for (const Written& rule : rules) {
        xml += fmt::format(
            "<QueueConfiguration><Queue>{}</Queue><Event>{}</Event><Filter><S3Key>"
            "<FilterRule><Name>Prefix</Name><Value>{}</Value></FilterRule>"
            "<FilterRule><Name>suffix</Name><Value>{}</Value></FilterRule>"
            "</S3Key></Filter></QueueConfiguration>",
            rule.arn, rule.event, rule.prefix, rule.suffix);
    }
    return parse_rules(xml + "</NotificationConfiguration>");
}

bool fires(const Written& rule, std::string_view key) {
    return meta::matches(parsed({rule}).value().rules(0), proto::EVENT_CREATED_PUT, key);
}

TEST(NotificationRules, FiltersAreReadAsAwsAndAsMinioDo) {
    EXPECT_TRUE(fires({"day%3D1/a+b", ".x"}, "day=1/a b.x"));
    EXPECT_TRUE(fires({"c++/"}, "c++/main.cc"));
    EXPECT_TRUE(fires({"100%"}, "100%.txt"));
    EXPECT_TRUE(fires({"in/*", "*.jpg"}, "in/a/b.jpg"));
    EXPECT_TRUE(fires({"*", "*"}, "any"));
    EXPECT_TRUE(fires({"a%2Ab"}, "a*b"));
    EXPECT_FALSE(fires({"in/*", "*.jpg"}, "in/b.png"));
    EXPECT_FALSE(fires({"in/"}, "out/in/"));
    EXPECT_FALSE(parsed({{"a*b"}}).has_value());
    EXPECT_TRUE(parsed({{std::string(1024, 'a')}}).has_value());
    EXPECT_FALSE(parsed({{"", std::string(1025, 'a')}}).has_value());
}

TEST(NotificationRules, MustNotOverlap) {
    EXPECT_TRUE(parsed({{"images/"}, {"logs/"}}).has_value());
    EXPECT_TRUE(parsed({{"images", ".jpg"}, {"images", ".png"}}).has_value());
    EXPECT_TRUE(parsed({{}, {"", "", "s3:ObjectRemoved:*"}}).has_value());
    EXPECT_FALSE(parsed({{}, {"images"}}).has_value());
    EXPECT_FALSE(parsed({{"", "jpg"}, {"a", "pg", "s3:ObjectCreated:Put"}}).has_value());
    EXPECT_FALSE(parsed({{"a+b"}, {"a b/c"}}).has_value());
}

TEST(NotificationRules, MayOverlapForTwoWebhooksOfMinio) {
    const Written one{.arn = "arn:minio:sqs::one:webhook"};
    EXPECT_TRUE(parsed({one, {.arn = "arn:minio:sqs:eu:two:webhook"}}).has_value());
    EXPECT_FALSE(parsed({one, {.arn = "arn:minio:sqs:eu:one:webhook"}}).has_value());
    EXPECT_FALSE(parsed({one, {}}).has_value());
}

TEST(NotificationRules, NameOnlyWebhooks) {
    EXPECT_EQ(parsed({{.arn = "arn:minio:sqs::_:webhook"}}).value().rules(0).webhook(), "_");
    for (const char* arn :
         {"", "hook", "http://127.0.0.1/", "arn:minio:sqs::1:kafka", "arn:hamster:sqs:::webhook",
          "arn:hamster:sqs::(audit):webhook",
          "arn:hamster:sqs::a:webhook:", "arn:aws:sqs:us-east-1:123456789012:webhook"}) {
        EXPECT_FALSE(parsed({{.arn = arn}}).has_value()) << arn;
    }
}

TEST(NotificationRules, AreAHundredAtMost) {
    std::vector<Written> rules(100);
    for (std::size_t i = 0; i < rules.size(); ++i) rules[i].prefix = fmt::format("{}/", i);
    EXPECT_TRUE(parsed(rules).has_value());
    rules.push_back({"more/"});
    EXPECT_FALSE(parsed(rules).has_value());
}

}  // namespace
}  // namespace hamster::s3::events::rules_test
