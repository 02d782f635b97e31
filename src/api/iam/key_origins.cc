#include "iam/key_origins.h"

#include <algorithm>
#include <map>
#include <utility>

#include "crypto/digest.h"
#include "crypto/seal_contexts.h"
#include "meta/schema/level.h"
#include "meta/view/deleted_keys.h"
#include "s3/auth/rights.h"

namespace hamster::iam {

namespace {

// Empty for a web token and for the control socket, which have no key.
std::string long_term_key_of(const s3::Identity* by) {
    if (by == nullptr) return {};
    const bool is_temporary = by->rights != nullptr && by->rights->is_temporary;
    return is_temporary ? by->rights->parent_key : by->access_key_id;
}

}  // namespace

Result<bool> was_revoked(const meta::View& view, const KeyMaker& keys, const KeyPair& pair) {
    TRY_ASSIGN(const auto deleted, meta::deleted_keys(view, pair.access_key_id));
    for (const proto::Credential& key : deleted) {
        const std::string context = crypto::for_credential(key.access_key_id(), key.user_id());
        const auto secret =
            keys.secrets->open(base::as_bytes(key.sealed_secret()), base::as_bytes(context));
        // A secret that was lost with a master key must not block its id for ever.
        if (!secret && secret.error().code == Code::kCorrupt) continue;
        TRY(secret);
        if (crypto::equal_constant_time(base::as_bytes(*secret),
                                        base::as_bytes(pair.secret_access_key)))
            return true;
    }
    return false;
}

Result<void> note_new_secret(const meta::View& view, const KeyMaker& keys, const s3::Identity* by,
                             const KeyPair& pair, std::uint64_t now_ms, proto::Credential* key) {
    TRY_ASSIGN(const proto::Level level, view.level());
    if (level.level() < meta::kTracksMakersFrom) return {};
    TRY_ASSIGN(const bool is_revoked, was_revoked(view, keys, pair));
    now_ms = std::max(now_ms, key->stopped_ms());
    key->set_made_by(long_term_key_of(by));
    key->set_secret_since_ms(is_revoked ? 0 : now_ms);
    if (is_revoked) key->set_stopped_ms(now_ms);
    return {};
}

Result<std::vector<proto::Credential>> keys_made_by(const meta::View& view,
                                                    const std::set<std::string>& makers) {
    TRY_ASSIGN(std::vector<proto::Credential> keys, view.long_term_credentials());
    TRY_ASSIGN(auto made, meta::deleted_keys_by_maker(view));
    for (const proto::Credential& key : keys) made.emplace(key.made_by(), key.access_key_id());
    // An id can be used again, so this may name the keys of an earlier one too, but never too few.
    std::set<std::string> reached = makers;
    std::vector<std::string> open(makers.begin(), makers.end());
    while (!open.empty()) {
        const auto [first, last] = made.equal_range(open.back());
        open.pop_back();
        for (auto one = first; one != last; ++one) {
            if (!one->first.empty() && reached.insert(one->second).second)
                open.push_back(one->second);
        }
    }
    std::erase_if(keys, [&](const proto::Credential& key) {
        return !reached.contains(key.access_key_id()) || makers.contains(key.access_key_id());
    });
    return keys;
}

}  // namespace hamster::iam
