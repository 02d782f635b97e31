#include "s3/front/forwarded.h"

#include <gtest/gtest.h>

#include <vector>

namespace hamster::s3 {
namespace {

const std::vector<access::AddressRange> kProxies = {*access::parse_range("10.0.0.0/8"),
                                                    *access::parse_range("2001:db8::1")};

RequestHead from(const std::string& client, const std::vector<std::string>& forwarded) {
    RequestHead head;
    head.client = client;
    for (const std::string& value : forwarded) head.headers.push_back({"x-forwarded-for", value});
    return head;
}

TEST(Forwarded, BelievesProxiesOnly) {
    EXPECT_EQ(source_of(from("192.0.2.7", {"198.51.100.1"}), kProxies), "192.0.2.7");
    EXPECT_EQ(source_of(from("10.0.0.1", {"198.51.100.1"}), kProxies), "198.51.100.1");
    EXPECT_EQ(source_of(from("10.0.0.1", {}), kProxies), "10.0.0.1");
    // What a client has written itself stands before what the proxies have added.
    EXPECT_EQ(source_of(from("10.0.0.1", {"127.0.0.1, 198.51.100.1 ,10.0.0.2"}), kProxies),
              "198.51.100.1");
    EXPECT_EQ(source_of(from("10.0.0.1", {"198.51.100.1", "10.0.0.2"}), kProxies), "198.51.100.1");
    EXPECT_EQ(source_of(from("2001:db8::1", {"[2001:db8::9]:1234"}), kProxies), "2001:db8::9");
    EXPECT_EQ(source_of(from("10.0.0.1", {"198.51.100.1"}), {}), "10.0.0.1");
}

TEST(Forwarded, KnowsWhetherTheClientUsesTls) {
    RequestHead head = from("10.0.0.1", {});
    EXPECT_FALSE(is_encrypted(head, kProxies));
    head.headers.push_back({"x-forwarded-proto", "HTTPS"});
    EXPECT_TRUE(is_encrypted(head, kProxies));
    EXPECT_FALSE(is_encrypted(head, {}));
    head.secure = true;
    EXPECT_TRUE(is_encrypted(head, {}));
}

TEST(Forwarded, CutsPorts) {
    EXPECT_EQ(without_port("192.0.2.1:443"), "192.0.2.1");
    EXPECT_EQ(without_port("192.0.2.1"), "192.0.2.1");
    EXPECT_EQ(without_port("[2001:db8::1]:443"), "2001:db8::1");
    EXPECT_EQ(without_port("2001:db8::1"), "2001:db8::1");
}

}  // namespace
}  // namespace hamster::s3
