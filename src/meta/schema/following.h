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
// Identities are compared in memory. A user with a key pair takes about 600 bytes.
inline constexpr std::uint64_t kMaxHeardBytes = 64ULL << 20U;
// Ordinary users can add keys and buckets. So all other changes get more room, and still arrive.
inline constexpr std::uint64_t kMaxHeardBytesOfIdentities = 96ULL << 20U;
// Buckets are compared a few at a time, so only what stays in memory counts of each.
inline constexpr std::uint64_t kHeardBytesOfBucket = 256;
inline constexpr std::uint64_t kChangedBucketsKept = 4096;

inline constexpr std::string_view kBucketItem = "bucket/";
inline constexpr std::string_view kKeyItem = "key/";

inline std::string following_head_row() { return system_row("following"); }
// The list is a ring. `number` counts as Following.bucket_changes does.
inline std::string changed_bucket_row(std::uint64_t number) {
    return following_row(Followed::kChangedBucket, std::to_string(number % kChangedBucketsKept));
}

// Empty: it is about something else.
inline std::string_view bucket_in_item_name(std::string_view name) {
    return name.starts_with(kBucketItem) ? name.substr(kBucketItem.size()) : std::string_view();
}
// A subject is the name of an item, a blank, and a part of the item. Only a malformed item has a
// blank in its own name, and its subject has no part.
inline std::string_view bucket_in_subject(std::string_view subject) {
    const std::size_t end = subject.ends_with(' ') ? subject.size() - 1 : subject.find(' ');
    return bucket_in_item_name(subject.substr(0, end));
}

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
