#include "base/text.h"

#include <gtest/gtest.h>

namespace hamster::base::text_test {
namespace {

using namespace std::string_literals;

std::string as_utf16(std::u16string_view text, bool is_big) {
    std::string out;
    for (const char16_t unit : text) {
        out += static_cast<char>(is_big ? unit >> 8U : unit);
        out += static_cast<char>(is_big ? unit : unit >> 8U);
    }
    return out;
}

TEST(PlainText, IsTheSameHoweverItWasSaved) {
    const std::string plain = "a=ä\n\nb=€😀\n";
    for (const char* saved : {"a=ä\n\nb=€😀\n", "a=ä\r\n\r\nb=€😀\r\n", "a=ä\r\rb=€😀\r",
                              "\uFEFFa=ä\r\n\n\uFEFFb=€😀\n"}) {
        EXPECT_EQ(normalize_text(saved), plain);
        EXPECT_FALSE(is_utf16(saved));
    }
    for (const bool is_big : {false, true}) {
        for (const char16_t* saved : {u"a=ä\r\n\r\nb=€😀\r\n", u"\uFEFFa=ä\r\rb=€😀\n"}) {
            EXPECT_EQ(normalize_text(as_utf16(saved, is_big)), plain);
        }
    }
    EXPECT_EQ(normalize_text(""), "");
    EXPECT_EQ(normalize_text("# f\xFCr root\n"), "# f\xFCr root\n");  // Latin-1 in a comment
}

TEST(PlainText, NamesWhatItCannotRead) {
    const std::pair<std::string, const char*> cases[] = {
        {"\xFF\xFE\0\0x\0\0\0"s, "UTF-32"},
        {"\0\0\0x"s, "UTF-32"},
        {"x\0\0\0y\0\0\0"s, "UTF-32"},
        {"\xFF\xFEx\0y"s, "UTF-16"},
        {"\xFF\xFEx\0\x3D\xD8"s, "UTF-16"},
        {"\xFF\xFEx\0\x00\xDC\x00\xDC"s, "UTF-16"},
        {"x=1\n" + as_utf16(u"y=2\r\n", false), "a part is UTF-16"},  // PowerShell's >>
    };
    for (const auto& [saved, cause] : cases) {
        const auto text = normalize_text(saved);
        ASSERT_FALSE(text) << cause;
        EXPECT_TRUE(text.error().context.contains(cause)) << text.error().context;
    }
}

}  // namespace
}  // namespace hamster::base::text_test
