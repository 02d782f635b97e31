#include "http/proxy.h"

#include <gtest/gtest.h>

#include <map>

namespace hamster::http::proxy_test {
namespace {

// The proxy's URL, "direct", or the error.
std::string way(const std::map<std::string, std::string>& variables, const char* url) {
    const Proxies proxies = Proxies::from([&](const char* name) {
        return variables.contains(name) ? variables.at(name).c_str() : nullptr;
    });
    const auto chosen = proxies.choose(parse_url(url)->origin);
    if (!chosen) return chosen.error().context;
    return *chosen ? (*chosen)->origin.text() : "direct";
}

TEST(Proxies, EachSchemeHasItsVariableInBothCases) {
    EXPECT_EQ(way({{"HTTPS_PROXY", "p:1"}}, "https://a"), "http://p:1");
    EXPECT_EQ(way({{"HTTPS_PROXY", "p:1"}}, "http://a"), "direct");
    EXPECT_EQ(way({{"HTTP_PROXY", "http://p:1/\r"}}, "http://a"), "http://p:1");
    EXPECT_EQ(way({{"http_proxy", "p:1"}}, "https://a"), "direct");
    EXPECT_EQ(way({{"HTTPS_PROXY", "p:1"}, {"https_proxy", "q:2"}}, "https://a"), "http://q:2");
    EXPECT_EQ(way({{"HTTPS_PROXY", "p:1"}, {"https_proxy", ""}}, "https://a"), "http://p:1");
    for (const char* url : {"https://localhost", "https://127.1.2.3:9", "https://[::1]"}) {
        EXPECT_EQ(way({{"HTTPS_PROXY", "p:1"}}, url), "direct");
    }
}

TEST(Proxies, Exceptions) {
    const auto is_direct = [](const char* list, const char* url) {
        return way({{"https_proxy", "p:1"}, {"NO_PROXY", list}}, url) == "direct";
    };
    for (const char* list : {"*", "b.example", ".b.example", "*.b.example", "x, A.B.Example ,y",
                             "x example", "b.example:443", "b.example."}) {
        EXPECT_TRUE(is_direct(list, "https://a.b.example")) << list;
    }
    for (const char* list : {"", ",", ".", "ample", "a.b", "b.example:80", "10.0.0.0/8"}) {
        EXPECT_FALSE(is_direct(list, "https://a.b.example")) << list;
    }
    for (const char* list : {"10.0.0.0/8", "10.1.2.3", "10.1.2.3:8200"}) {
        EXPECT_TRUE(is_direct(list, "https://10.1.2.3:8200")) << list;
    }
    for (const char* list : {"2.3", "10.1.2.3:443", "10.1.3.0/24", "fd00::/8"}) {
        EXPECT_FALSE(is_direct(list, "https://10.1.2.3:8200")) << list;
    }
    for (const char* list : {"fd00::/8", "fd00:0::1", "[fd00::1]", "[fd00::1]:443"}) {
        EXPECT_TRUE(is_direct(list, "https://[fd00::1]")) << list;
    }
}

TEST(Proxies, ALoginIsSentButNeverShown) {
    const Origin origin{true, "a", 443};
    const auto chosen = Proxies{"http://us%65r:p@ss@p:1", "", ""}.choose(origin);
    EXPECT_EQ((*chosen)->authorization, "Basic dXNlcjpwQHNz");
    for (const char* bad :
         {"socks5://u:secret@p", "https://u:secret@p", "u:secret%@p", "u:secret@p:x"}) {
        const std::string said = way({{"HTTPS_PROXY", bad}}, "https://a");
        EXPECT_TRUE(said.starts_with("HTTPS_PROXY: ") && !said.contains("secret")) << said;
        EXPECT_EQ(way({{"HTTPS_PROXY", bad}, {"no_proxy", "a"}}, "https://a"), "direct");
    }
}

}  // namespace
}  // namespace hamster::http::proxy_test
