// With OpenSSL's plain hash functions: in 3.0, setting up EVP_MAC or EVP_MD costs more than the
// hashes of a short message.
#include "crypto/hmac.h"

#include <openssl/sha.h>

#include <algorithm>
#include <array>
#include <cstring>

#include "crypto/digest.h"
#include "crypto/wipe.h"

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"

namespace hamster::crypto {

namespace {

constexpr std::size_t kHmacBlock = 64;  // of SHA-1 and SHA-256
constexpr std::byte kInnerPad{0x36};
constexpr std::byte kOuterPad{0x5C};

template <class Context, auto Init, auto Update, auto Final, std::size_t Size>
class PlainHash {
  public:
    static constexpr std::size_t kSize = Size;

    PlainHash() { Init(&context_); }
    explicit PlainHash(std::span<const std::byte, sizeof(Context)> saved) {
        std::memcpy(&context_, saved.data(), saved.size());
    }
    PlainHash(const PlainHash&) = delete;
    PlainHash& operator=(const PlainHash&) = delete;
    ~PlainHash() { wipe(std::as_writable_bytes(std::span(&context_, 1))); }

    void save(std::span<std::byte, sizeof(Context)> out) const {
        std::memcpy(out.data(), &context_, out.size());
    }
    // `key` is no longer than a block.
    PlainHash& add_key(Bytes key, std::byte pad) {
        std::array<std::byte, kHmacBlock> block{};
        std::ranges::copy(key, block.begin());
        for (std::byte& b : block) b ^= pad;
        Update(&context_, block.data(), block.size());
        wipe(block);
        return *this;
    }
    // `out` has kSize bytes, and may be `last`.
    void end_with(Bytes last, base::MutableBytes out) {
        Update(&context_, last.data(), last.size());
        Final(reinterpret_cast<unsigned char*>(out.data()), &context_);
    }

  private:
    Context context_{};
};
using PlainSha1 = PlainHash<SHA_CTX, SHA1_Init, SHA1_Update, SHA1_Final, SHA_DIGEST_LENGTH>;
using PlainSha256 =
    PlainHash<SHA256_CTX, SHA256_Init, SHA256_Update, SHA256_Final, SHA256_DIGEST_LENGTH>;

template <class Hash>
std::string hmac(Bytes key, Bytes bytes) {
    std::array<std::byte, Hash::kSize> short_key{};
    if (key.size() > kHmacBlock) {
        Hash().end_with(key, short_key);
        key = short_key;
    }
    std::string text(Hash::kSize, '\0');
    const base::MutableBytes out = std::as_writable_bytes(std::span(text));
    Hash().add_key(key, kInnerPad).end_with(bytes, out);
    Hash().add_key(key, kOuterPad).end_with(out, out);
    wipe(short_key);
    return text;
}

}  // namespace

std::string sha256(Bytes bytes) {
    std::string value(PlainSha256::kSize, '\0');
    PlainSha256().end_with(bytes, std::as_writable_bytes(std::span(value)));
    return value;
}

std::string hmac_sha1(Bytes key, Bytes bytes) { return hmac<PlainSha1>(key, bytes); }
std::string hmac_sha256(Bytes key, Bytes bytes) { return hmac<PlainSha256>(key, bytes); }

HmacKey::HmacKey(const Key256& key) {
    PlainSha256().add_key(key.bytes(), kInnerPad).save(inner_);
    PlainSha256().add_key(key.bytes(), kOuterPad).save(outer_);
}

HmacKey::~HmacKey() {
    wipe(inner_);
    wipe(outer_);
}

Key256 HmacKey::derive(Bytes message) const {
    static_assert(Key256::kSize == PlainSha256::kSize);
    Key256 key;
    PlainSha256(inner_).end_with(message, key.raw);
    PlainSha256(outer_).end_with(key.raw, key.raw);
    return key;
}

}  // namespace hamster::crypto

#pragma GCC diagnostic pop
