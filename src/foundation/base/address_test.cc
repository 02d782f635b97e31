#include "base/address.h"

#include <gtest/gtest.h>

namespace hamster::base {
namespace {

TEST(Address, KnowsAllAddressesOneAddressAndNames) {
    for (const std::string_view any : {":9000", "0.0.0.0:1", "[::]:65535"}) {
        EXPECT_EQ(parse_address(any)->kind, Address::Kind::kAny) << any;
        EXPECT_EQ(parse_address(any)->text(), any);
    }
    for (const std::string_view ip : {"10.0.0.5:1", "[2001:db8::1]:7946", "localhost:80"}) {
        EXPECT_EQ(parse_address(ip)->kind, Address::Kind::kIp) << ip;
    }
    for (const std::string_view name : {"n1:1", "store_1:7946", "n-0.a.example.com.:1", "1a:1"}) {
        EXPECT_TRUE(is_named_address(name)) << name;
    }
    EXPECT_EQ(parse_address("N1.Example.com:7946")->text(), "n1.example.com:7946");
    EXPECT_EQ(parse_address("n1.example.com:7946")->first_label(), "n1");
    EXPECT_EQ(parse_address("10.0.0.5:7946")->first_label(), "");
    EXPECT_TRUE(parse_address("LocalHost:1")->is_loopback());
    EXPECT_FALSE(parse_address("127.example.com:1")->is_loopback());
}

TEST(Address, RefusesWhatIsMistyped) {
    for (const std::string_view bad :
         {"", ":", "9000", "n1", "n1:", "n1:0", "n1:65536", "n1:09", "10.0.0.300:1", "10.0.1:1",
          "::1:7946", "[10.0.0.1]:1", "[]:1", "a..b:1", ".:1", "a b:1", "-a:1", "http://n1:1"}) {
        EXPECT_FALSE(parse_address(bad)) << bad;
    }
    EXPECT_FALSE(parse_address(std::string(64, 'a') + ":1"));
    EXPECT_EQ(parse_address("a\n\x1b").error().context, "'a?\?' is not HOST:PORT");
    EXPECT_LT(parse_address(std::string(5000, 'a')).error().context.size(), 200U);
}

}  // namespace
}  // namespace hamster::base
