#include "http/url.h"

#include <gtest/gtest.h>

namespace hamster::http::url_test {
namespace {

TEST(Url, IsReadInItsParts) {
    EXPECT_EQ(parse_url("HTTPS://Example.COM"), (Url{{true, "example.com", 443}, "/"}));
    EXPECT_EQ(parse_url("http://a:81/B/../%2f?x=/#y"), (Url{{false, "a", 81}, "/B/../%2f?x=/"}));
    EXPECT_EQ(parse_url("http://[::1]:81?x"), (Url{{false, "::1", 81}, "/?x"}));
    EXPECT_EQ(parse_url("https://[::1]:443/")->text(), "https://[::1]/");
    EXPECT_EQ(parse_url("http://a:443/")->origin.host_header(), "a:443");
    for (const char* bad :
         {"", "a:80", "ftp://a", "http://", "http://a:0", "http://a:65536",
          "http://a:", "http://[::1", "http://[::1]x", "http://[1]", "http://a\\b", "http://a/b c",
          "http://a/\r\nX: y", "http://ä/", "http://u:secret@a/"}) {
        const auto url = parse_url(bad);
        ASSERT_FALSE(url) << bad;
        EXPECT_FALSE(url.error().context.contains("secret"));
    }
}

TEST(Url, KnowsLoopback) {
    for (const char* host :
         {"localhost", "a.localhost", "127.0.0.1", "127.9.9.9", "::1", "::ffff:127.0.0.1"}) {
        EXPECT_TRUE((Origin{false, host, 80}.is_loopback())) << host;
    }
    for (const char* host : {"localhost.example", "127.0.0.1.example", "128.0.0.1", "::2"}) {
        EXPECT_FALSE((Origin{false, host, 80}.is_loopback())) << host;
    }
}

TEST(Url, ReferencesAreRelativeToTheRequest) {
    const Url base = *parse_url("https://a/b/c/d?q");
    const std::pair<const char*, const char*> cases[] = {{"g", "https://a/b/c/g"},
                                                         {"./g/", "https://a/b/c/g/"},
                                                         {"/g?x=../y", "https://a/g?x=../y"},
                                                         {"//g:1/h", "https://g:1/h"},
                                                         {"?y", "https://a/b/c/d?y"},
                                                         {"#s", "https://a/b/c/d?q"},
                                                         {"..", "https://a/b/"},
                                                         {"../../../g", "https://a/g"},
                                                         {"http://g/", "http://g/"},
                                                         {"g/h:i", "https://a/b/c/g/h:i"}};
    for (const auto& [reference, meant] : cases) {
        EXPECT_EQ(resolve_reference(base, reference), parse_url(meant)) << reference;
    }
    EXPECT_FALSE(resolve_reference(base, "file:///etc/passwd"));
}

}  // namespace
}  // namespace hamster::http::url_test
