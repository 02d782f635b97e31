#include "crypto/seal.h"

#include <array>

#include "base/assert.h"
#include "crypto/gcm.h"
#include "crypto/wipe.h"

namespace hamster::crypto {
namespace {

constexpr std::byte kVersion{1};
static_assert(kSealOverhead == 1 + Gcm::kNonceBytes + Gcm::kTagBytes);

// Appends what `cipher` makes of `in`. The version is authenticated too, in front of the context.
void pass_secret(Gcm* cipher, Bytes context, Bytes in, std::string* out) {
    HAMSTER_ASSERT(context.size() <= kMaxSecret, context.size());
    cipher->authenticate(Bytes(&kVersion, 1));
    cipher->authenticate(context);
    out->resize(out->size() + in.size());
    cipher->update(in, std::as_writable_bytes(std::span(*out)).last(in.size()));
}

}  // namespace

std::string seal(KeySource* nonces, const Key256& key, Bytes plaintext, Bytes context) {
    HAMSTER_ASSERT(plaintext.size() <= kMaxSecret, plaintext.size());
    std::array<std::byte, Gcm::kNonceBytes> nonce{};
    nonces->fill(nonce);
    std::string out;
    out.reserve(plaintext.size() + kSealOverhead);
    out.push_back(static_cast<char>(kVersion));
    out += base::as_text(nonce);
    Gcm cipher(key);
    cipher.begin_sealing(nonce);
    pass_secret(&cipher, context, plaintext, &out);
    out += base::as_text(cipher.end_sealing());
    return out;
}

Result<std::string> open(const Key256& key, Bytes sealed, Bytes context) {
    if (sealed.empty()) return fail(Code::kCorrupt, "the sealed secret is empty");
    if (sealed[0] != kVersion) {
        return fail(Code::kUnsupported, "the sealed secret has a format this version cannot read");
    }
    if (sealed.size() < kSealOverhead || sealed.size() > kMaxSecret + kSealOverhead) {
        return fail(Code::kCorrupt, "the sealed secret has an impossible length");
    }
    const Bytes ciphertext = sealed.subspan(1 + Gcm::kNonceBytes, sealed.size() - kSealOverhead);
    Gcm cipher(key);
    cipher.begin_opening(sealed.subspan(1, Gcm::kNonceBytes));
    std::string out;
    pass_secret(&cipher, context, ciphertext, &out);
    if (!cipher.end_opening(sealed.last(Gcm::kTagBytes))) {
        wipe(out);
        return fail(Code::kCorrupt,
                    "the sealed secret does not open: it is damaged, or sealed under another key");
    }
    return out;
}

}  // namespace hamster::crypto
