#include "crypto/seal.h"

#include <algorithm>
#include <array>

#include "base/assert.h"
#include "crypto/gcm.h"
#include "crypto/wipe.h"

namespace hamster::crypto {
namespace {

constexpr std::byte kVersion{1};
static_assert(kSealOverhead == 1 + Gcm::kNonceBytes + Gcm::kTagBytes);

// The version is authenticated too, in front of the context.
void pass_secret(Gcm* cipher, Bytes context, Bytes in, MutableBytes out) {
    HAMSTER_ASSERT(context.size() <= kMaxSecret, context.size());
    cipher->authenticate(Bytes(&kVersion, 1));
    cipher->authenticate(context);
    cipher->update(in, out);
}

}  // namespace

void append_sealed(Bytes nonce, const Key256& key, Bytes plaintext, Bytes context,
                   std::string* out) {
    HAMSTER_ASSERT(plaintext.size() <= kMaxSecret, plaintext.size());
    out->push_back(static_cast<char>(kVersion));
    *out += base::as_text(nonce);
    out->resize(out->size() + plaintext.size());
    Gcm cipher(key);
    cipher.begin_sealing(nonce);
    pass_secret(&cipher, context, plaintext,
                std::as_writable_bytes(std::span(*out)).last(plaintext.size()));
    *out += base::as_text(cipher.end_sealing());
}

std::string seal(KeySource* nonces, const Key256& key, Bytes plaintext, Bytes context) {
    std::array<std::byte, Gcm::kNonceBytes> nonce{};
    nonces->fill(nonce);
    std::string out;
    append_sealed(nonce, key, plaintext, context, &out);
    return out;
}

Result<void> open_into(const Key256& key, Bytes sealed, Bytes context, MutableBytes out) {
    if (sealed.empty()) return fail(Code::kCorrupt, "the sealed secret is empty");
    if (sealed[0] != kVersion) {
        return fail(Code::kUnsupported, "the sealed secret has a format this version cannot read");
    }
    if (sealed.size() != out.size() + kSealOverhead) {
        return fail(Code::kCorrupt, "the sealed secret has an impossible length");
    }
    Gcm cipher(key);
    cipher.begin_opening(sealed.subspan(1, Gcm::kNonceBytes));
    pass_secret(&cipher, context, sealed.subspan(1 + Gcm::kNonceBytes, out.size()), out);
    if (cipher.end_opening(sealed.last(Gcm::kTagBytes))) return {};
    wipe(out);
    return fail(Code::kCorrupt,
                "the sealed secret does not open: it is damaged, or sealed under another key");
}

Result<std::string> open(const Key256& key, Bytes sealed, Bytes context) {
    const std::size_t size = std::clamp(sealed.size(), kSealOverhead, kSealOverhead + kMaxSecret);
    std::string out(size - kSealOverhead, '\0');
    TRY(open_into(key, sealed, context, std::as_writable_bytes(std::span(out))));
    return out;
}

}  // namespace hamster::crypto
