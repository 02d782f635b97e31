#include "feed/webhooks/address.h"

#include <gtest/gtest.h>

namespace hamster::feed::address_test {
namespace {

std::string shown(std::string_view text) {
    const auto address = parse_webhook_url(text);
    return address ? shown_url(address->url) : address.error().context;
}

TEST(WebhookAddress, ShowsOnlyTheOrigin) {
    EXPECT_EQ(shown("https://example.com"), "https://example.com");
    EXPECT_EQ(shown("HTTP://Example.com:8080/"), "http://example.com:8080");
    EXPECT_EQ(shown("https://example.com/secret"), "https://example.com/...");
    EXPECT_EQ(shown("https://example.com?key=secret"), "https://example.com/...");
    EXPECT_EQ(shown("https://ada:secret@[::1]:8443"), "https://[::1]:8443");
}

TEST(WebhookAddress, TakesTheLoginOut) {
    const auto address = parse_webhook_url("https://ada:p%40ss@w@example.com/a@b?c=@");
    ASSERT_TRUE(address);
    EXPECT_EQ(address->login, "ada:p@ss@w");
    EXPECT_EQ(address->url.text(), "https://example.com/a@b?c=@");
    EXPECT_EQ(parse_webhook_url("http://ada@a").value_or(WebhookAddress{}).login, "ada:");
}

TEST(WebhookAddress, NoErrorQuotesIt) {
    for (const std::string& text :
         {std::string("secret"), std::string("ftp://secret"), std::string("http://a/secret b"),
          std::string("http://u:secret%@a"), std::string("http://u:secret/@a"), std::string("://"),
          std::string("http://secret@"), "http://a/secret" + std::string(5000, 'x')}) {
        EXPECT_FALSE(parse_webhook_url(text)) << text;
        EXPECT_FALSE(shown(text).contains("secret")) << text;
    }
}

TEST(WebhookAddress, RefusesLinkLocalAndTheMetadataOfClouds) {
    for (const char* address :
         {"169.254.169.254:80", "169.254.0.1:443", "[fe80::1]:80", "[fe80::1%eth0]:80",
          "[::ffff:169.254.169.254]:80", "[::ffff:a9fe:a9fe]:80", "[64:ff9b::a9fe:a9fe]:80",
          "[fd00:ec2::254]:80", "100.100.100.200:80", "168.63.129.16:80"}) {
        EXPECT_FALSE(refuse_link_local(address)) << address;
    }
    for (const char* address : {"127.0.0.1:80", "[::1]:80", "10.0.0.1:80", "169.255.0.1:80",
                                "[fd00::1]:80", "example.com:80"}) {
        EXPECT_TRUE(refuse_link_local(address)) << address;
    }
}

}  // namespace
}  // namespace hamster::feed::address_test
