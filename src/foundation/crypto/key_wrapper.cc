#include "crypto/key_wrapper.h"

#include <openssl/crypto.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/encoding.h"
#include "base/text.h"
#include "crypto/digest.h"
#include "crypto/seal.h"

namespace hamster::crypto {

using runtime::Task;

namespace {

constexpr std::string_view kContext = "master key in a file";
constexpr std::size_t kNameBytes = 6;  // tells files apart, and nothing about the key

class KeyFileWrapper final : public KeyWrapper {
  public:
    KeyFileWrapper(const Key256& key, KeySource* random) : key_(key), random_(random) {
        const std::string mark = hmac_sha256(key.bytes(), base::as_bytes(kContext));
        name_ = "key file " + base::hex_encode(base::as_bytes(mark).first(kNameBytes));
    }
    [[nodiscard]] const std::string& name() const override { return name_; }
    Task<Result<std::string>> wrap(runtime::World*, Key256 key) override {
        co_return seal(random_, key_, key.bytes(), base::as_bytes(kContext));
    }
    Task<Result<Key256>> unwrap(runtime::World*, std::string wrapped) override {
        CO_TRY_ASSIGN(std::string bytes,
                      open(key_, base::as_bytes(wrapped), base::as_bytes(kContext)));
        const auto key = Key256::from_bytes(base::as_bytes(bytes));
        OPENSSL_cleanse(bytes.data(), bytes.size());
        if (!key) co_return fail(Code::kCorrupt, "a wrapped key has a wrong length");
        co_return *key;
    }

  private:
    Key256 key_;
    KeySource* random_;
    std::string name_;
};

std::optional<Key256> decode_key(std::string_view text) {
    for (auto decoded : {base::hex_decode(text), base::base64_decode(text)}) {
        if (!decoded) continue;
        const auto key = Key256::from_bytes(base::as_bytes(*decoded));
        OPENSSL_cleanse(decoded->data(), decoded->size());
        if (key) return key;
    }
    return std::nullopt;
}

}  // namespace

std::vector<KeyWrapper*> KeyWrappers::all() const {
    std::vector<KeyWrapper*> out;
    out.reserve(older.size() + 1);
    if (present != nullptr) out.push_back(present.get());
    for (const auto& one : older) out.push_back(one.get());
    return out;
}

std::vector<KeyWrapper*> KeyWrappers::named(std::string_view name) const {
    std::vector<KeyWrapper*> out = all();
    std::erase_if(out, [name](const KeyWrapper* one) { return one->name() != name; });
    return out;
}

Task<Result<std::string>> wrap_and_verify(KeyWrapper* wrapper, runtime::World* world, Key256 key) {
    auto wrapped = co_await wrapper->wrap(world, key);
    if (!wrapped) {
        co_return fail(std::move(wrapped).error(),
                       "a new master key is not accepted by the " + wrapper->name());
    }
    // Nothing may be encrypted with a key that does not come back.
    const auto again = co_await wrapper->unwrap(world, *wrapped);
    if (again && *again == key) co_return wrapped;
    co_return fail(Code::kPrecondition, "the " + wrapper->name() +
                                            " does not give back what it wraps" +
                                            (again ? "" : ": " + again.error().context));
}

Result<Key256> parse_key_text(std::string_view text) {
    if (const auto raw = Key256::from_bytes(base::as_bytes(text))) return *raw;
    auto plain = base::normalize_text(text);
    if (plain) {
        const auto key = decode_key(base::trim_whitespace(*plain));
        OPENSSL_cleanse(plain->data(), plain->size());
        if (key) return *key;
    }
    return fail(Code::kInvalid,
                "it does not hold a key of 32 bytes, as they are, in hex or in base64" +
                    (plain ? "" : " (" + plain.error().context + ")") +
                    ". To make one: openssl rand -hex 32");
}

Result<std::shared_ptr<KeyWrapper>> make_key_file_wrapper(std::string_view text,
                                                          KeySource* random) {
    TRY_ASSIGN(const Key256 key, parse_key_text(text));
    return std::make_shared<KeyFileWrapper>(key, random);
}

}  // namespace hamster::crypto
