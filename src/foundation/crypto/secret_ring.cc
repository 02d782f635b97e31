#include "crypto/secret_ring.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "crypto/digest.h"
#include "crypto/seal.h"

namespace hamster::crypto {

std::string secret_fingerprint(const Key256& secret) {
    constexpr std::string_view kText = "mark of a cluster secret";
    return hmac_sha256(secret.bytes(), base::as_bytes(kText)).substr(0, kSecretFingerprintBytes);
}

SecretRing::SecretRing(const Key256& present)
    : keys_(std::make_shared<const Keys>(Keys{{{secret_fingerprint(present), present}}, 0})) {}

std::shared_ptr<const SecretRing::Keys> SecretRing::keys() const {
    const std::lock_guard lock(mutex_);
    return keys_;
}

SecretRing::Sealed SecretRing::seal(KeySource* nonces, Bytes plaintext, Bytes context) const {
    const auto keys = this->keys();
    return {crypto::seal(nonces, keys->kept.front().secret, plaintext, context), keys->number};
}

Result<std::string> SecretRing::open(Bytes sealed, Bytes context) const {
    const auto keys = this->keys();
    auto opened = crypto::open(keys->kept.front().secret, sealed, context);
    for (std::size_t i = 1; i < keys->kept.size(); ++i) {
        if (opened || opened.error().code != Code::kCorrupt) break;
        opened = crypto::open(keys->kept[i].secret, sealed, context);
    }
    if (opened || keys->why_locked.empty()) return opened;
    return fail(Code::kUnavailable, "this node cannot open " + keys->why_locked);
}

Key256 SecretRing::present() const { return keys()->kept.front().secret; }

std::vector<Key256> SecretRing::all() const {
    std::vector<Key256> out;
    for (const Kept& kept : keys()->kept) out.push_back(kept.secret);
    return out;
}

std::optional<Key256> SecretRing::find(std::string_view mark) const {
    const auto keys = this->keys();
    const auto found = std::ranges::find(keys->kept, mark, &Kept::mark);
    if (found == keys->kept.end()) return std::nullopt;
    return found->secret;
}

void SecretRing::add(const Key256& secret) {
    std::string mark = secret_fingerprint(secret);
    const std::lock_guard lock(mutex_);
    if (std::ranges::find(keys_->kept, mark, &Kept::mark) != keys_->kept.end()) return;
    Keys next = *keys_;
    next.kept.push_back({std::move(mark), secret});
    keys_ = std::make_shared<const Keys>(std::move(next));
}

bool SecretRing::use(std::string_view mark, std::uint32_t number) {
    const std::lock_guard lock(mutex_);
    Keys next = *keys_;
    const auto found = std::ranges::find(next.kept, mark, &Kept::mark);
    if (found == next.kept.end()) return false;
    std::rotate(next.kept.begin(), found, found + 1);
    next.number = number;
    next.why_locked.clear();
    HAMSTER_ASSERT(next.kept.front().mark == mark && next.kept.size() == keys_->kept.size());
    keys_ = std::make_shared<const Keys>(std::move(next));
    return true;
}

void SecretRing::lock(std::string why) {
    HAMSTER_ASSERT(!why.empty());
    const std::lock_guard lock(mutex_);
    keys_ = std::make_shared<const Keys>(Keys{keys_->kept, UINT32_MAX, std::move(why)});
}

std::string SecretRing::why_locked() const { return keys()->why_locked; }

}  // namespace hamster::crypto
