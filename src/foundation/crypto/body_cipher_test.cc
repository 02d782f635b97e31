#include "crypto/body_cipher.h"

#include <gtest/gtest.h>

#include <string>

#include "base/encoding.h"

namespace hamster::crypto {
namespace {

Key256 key_of(char fill) {
    const std::string raw(Key256::kSize, fill);
    return *Key256::from_bytes(base::as_bytes(raw));
}
MutableBytes writable(std::string& text) {
    return {reinterpret_cast<std::byte*>(text.data()), text.size()};
}
// The first `head` bytes are a step of their own.
std::string sealed(const Key256& key, std::uint64_t number, std::string text,
                   std::size_t head = 0) {
    BodyCipher cipher(key);
    cipher.begin_piece(number);
    for (const MutableBytes step : {writable(text).first(head), writable(text).subspan(head)}) {
        cipher.seal(step, step);
    }
    return text += base::as_text(cipher.end_piece());
}

TEST(BodyCipher, StepsChangeNothing) {
    const std::string text(1000, 'x');
    for (std::size_t head = 1; head <= text.size(); ++head) {
        ASSERT_EQ(sealed(key_of('k'), 7, text, head), sealed(key_of('k'), 7, text)) << head;
    }
}

TEST(BodyCipher, OpensWhatItSealed) {
    BodyCipher cipher(key_of('k'));
    for (const std::size_t size : {std::size_t{1}, std::size_t{100}, kPieceBytes}) {
        std::string text = sealed(key_of('k'), 7, std::string(size, 'x'));
        EXPECT_EQ(text.find("xxxxxxxx"), std::string::npos);
        ASSERT_TRUE(cipher.open(7, writable(text)));
        EXPECT_EQ(text.substr(0, size), std::string(size, 'x'));
    }
}

TEST(BodyCipher, KnowsPlaceKeyAndEveryBit) {
    BodyCipher cipher(key_of('k'));
    const std::string good = sealed(key_of('k'), 7, "some text");
    std::string copy = good;
    EXPECT_FALSE(cipher.open(8, writable(copy)));
    copy = good;
    EXPECT_FALSE(BodyCipher(key_of('l')).open(7, writable(copy)));
    for (std::size_t i = 0; i < good.size(); ++i) {
        copy = good;
        copy[i] = static_cast<char>(copy[i] ^ 1);
        EXPECT_FALSE(cipher.open(7, writable(copy))) << i;
    }
    EXPECT_NE(cipher.length_tag(5), cipher.length_tag(6));
    EXPECT_EQ(cipher.length_tag(5), BodyCipher(key_of('k')).length_tag(5));
}

TEST(BodyCipher, LengthsGoThereAndBack) {
    for (const std::uint64_t size : {0ULL, 1ULL, 65'535ULL, 65'536ULL, 65'537ULL, 5ULL << 30}) {
        EXPECT_EQ(opened_length(sealed_length(size)), size);
    }
    EXPECT_EQ(sealed_length(kPieceBytes + 1), kSealedPieceBytes + 17);
    EXPECT_EQ(opened_length(kPieceTagBytes), 0);
    EXPECT_EQ(opened_length(kSealedPieceBytes + 3), 0);
}

// docs/formats/encryption.md
TEST(BodyCipher, Golden) {
    const std::string text = sealed(key_of('\x01'), 2, "hamster");
    EXPECT_EQ(base::hex_encode(base::as_bytes(text)),
              "c5a4b40d51c330d6cc9f6ab207ca65e5a8594f5a24247e");
    const std::string tag(base::as_text(BodyCipher(key_of('\x01')).length_tag(7)));
    EXPECT_EQ(base::hex_encode(base::as_bytes(tag)), "5e333b208d68b3ad8bbece239cea6350");
}

}  // namespace
}  // namespace hamster::crypto
