// The limits of what a second site stores about the first, and the sum of it. Apply uses this, so
// every release must answer the same. Pure. Format: docs/formats/description.md.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "meta/schema/site.h"

namespace hamster::meta {

inline constexpr std::size_t kItemDigestBytes = 32;
inline constexpr std::size_t kMaxItemNameBytes = 512;
// All that is heard is compared in memory. A user with a key pair takes about 600 bytes.
inline constexpr std::uint64_t kMaxHeardBytes = 64ULL << 20U;

inline std::string following_head_row() { return system_row("following"); }

// Adds a digest to a sum, or takes it out again.
inline void toggle_digest(std::string* sum, std::string_view digest) {
    sum->resize(kItemDigestBytes);
    for (std::size_t i = 0; i < std::min(digest.size(), kItemDigestBytes); ++i) {
        (*sum)[i] = static_cast<char>((*sum)[i] ^ digest[i]);
    }
    if (sum->find_first_not_of('\0') == std::string::npos) sum->clear();
}

inline bool follows_by(const proto::FollowedMark& mark, const proto::Site& site) {
    return is_second_site(site) && mark.pairing() == site.pairing() && !mark.is_kept();
}
inline bool has_whole_description(const proto::Following& head, const proto::Site& site) {
    return is_second_site(site) && head.is_whole() && head.pairing() == site.pairing();
}

}  // namespace hamster::meta
