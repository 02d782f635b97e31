// Interprets the metadata row `Site`, which holds this cluster's role in a pairing: two clusters,
// of which the first site takes writes and the second is its read-only replica. Also derives the
// names of the user and the access key with which the first site acts at the second. The state
// machine (apply) uses this, so every release must compute the same results. Pure. Format:
// docs/formats/sites.md.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

#include "base/encoding.h"
#include "meta/schema/keyspace.h"
#include "proto/transfer.pb.h"

namespace hamster::meta {

// The name of the remote that is the second site. No other one can have it.
inline constexpr std::string_view kSiteRemote = "(site)";
inline constexpr int kMaxLeftOut = 1000;      // buckets that are excluded from the pairing
inline constexpr int kMaxFormerPairings = 8;  // older ones go, with their users
// The most entries in SiteNews for buckets in which a second site has itself removed or changed a
// version. Each response of a second site carries them.
inline constexpr int kMaxAlterations = 64;
inline constexpr std::size_t kMaxSiteReportBytes = 128U << 10U;  // half is for kMaxLeftOut names

inline std::string site_row() { return system_row("site"); }
inline std::string site_news_row() { return system_row("site-news"); }

// Whether this cluster sends to a second site, or tries to.
inline bool is_first_site(const proto::Site& site) {
    return site.role() == proto::Site::FIRST || site.role() == proto::Site::HANDING_OVER ||
           site.role() == proto::Site::HANDED_OVER || site.role() == proto::Site::TAKING_BACK;
}
inline bool is_second_site(const proto::Site& site) { return site.role() == proto::Site::SECOND; }
// Whether this cluster was the first site, and its clients can now only read.
inline bool has_stepped_down(const proto::Site& site) {
    return site.role() >= proto::Site::HANDING_OVER;
}
inline bool is_left_out(const proto::Site& site, std::string_view bucket) {
    return std::binary_search(site.left_out().begin(), site.left_out().end(), bucket);
}

// At the second site, the first one acts as a user whose id is that of the pairing.
inline bool is_user_of_first_site(const proto::Site& site, std::string_view user_id) {
    return is_second_site(site) && site.pairing() == user_id;
}
// Returns null if `id` is not that of a former pairing.
inline const proto::Site::Former* former_pairing(const proto::Site& site, std::string_view id) {
    for (const proto::Site::Former& former : site.former()) {
        if (former.pairing() == id) return &former;
    }
    return nullptr;
}
inline bool is_user_of_any_pairing(const proto::Site& site, std::string_view user_id) {
    return is_user_of_first_site(site, user_id) || former_pairing(site, user_id) != nullptr;
}
inline std::string pairing_user_name(std::string_view pairing) {
    return "site-" + base::hex_encode(base::as_bytes(pairing.substr(0, 6)));
}
inline std::string pairing_key_id(std::string_view pairing) {
    return "SITE" + base::hex_encode(base::as_bytes(pairing));
}

}  // namespace hamster::meta
