#include "crypto/key_wrapper.h"

#include <gtest/gtest.h>

#include "base/ascii_case.h"
#include "base/encoding.h"
#include "crypto/testing/counting_key_source.h"

namespace hamster::crypto {
namespace {

TEST(KeyText, IsReadAsPeopleKeepIt) {
    const std::string raw = "\n23456789abcdef0123456789abcdef\n";  // line breaks that belong to it
    ASSERT_EQ(raw.size(), Key256::kSize);
    const auto key = Key256::from_bytes(base::as_bytes(raw));
    const std::string hex = base::hex_encode(base::as_bytes(raw));
    const std::string upper = base::upper_case(hex);
    const std::string base64 = base::base64_encode(base::as_bytes(raw));
    for (const std::string& text :
         {raw, hex, upper + "\r\n", "\xEF\xBB\xBF" + hex + "\n", base64 + "\n", " " + base64}) {
        EXPECT_EQ(parse_key_text(text).value(), *key) << text;
    }
}

TEST(KeyText, OfAnotherLengthIsRefused) {
    for (const std::string& text :
         {std::string(), std::string(31, 'a'), std::string(62, 'a'), std::string("secret\n")}) {
        const auto parsed = parse_key_text(text);
        ASSERT_FALSE(parsed);
        EXPECT_NE(parsed.error().context.find("openssl rand"), std::string::npos);
    }
}

TEST(KeyFile, HasANameThatTellsKeysApart) {
    CountingKeySource random;
    const auto one = make_key_file_wrapper(std::string(64, '1'), &random).value();
    const auto again = make_key_file_wrapper(std::string(64, '1') + "\n", &random).value();
    const auto other = make_key_file_wrapper(std::string(64, '2'), &random).value();
    EXPECT_EQ(one->name(), again->name());
    EXPECT_NE(one->name(), other->name());
    const KeyWrappers wrappers{other, {one}};
    EXPECT_EQ(wrappers.named(one->name()), std::vector{one.get()});
    EXPECT_EQ(wrappers.named(other->name()), std::vector{other.get()});
    EXPECT_TRUE(wrappers.named("").empty());
}

}  // namespace
}  // namespace hamster::crypto
