// Identifies and orders transferred versions: object versions that were created in another store,
// their origin, and came here by import or replication (docs/adr/0052). Pure.
//
// Such a version has two ids. Clients see that of its origin, a text. Our internal one,
// `version_id`, is only its *place*: its sort position among the versions of its key. The place
// encodes the date at the origin, and its last bit is set, which is never so in an id that a
// Hamster shows.
//
// A *name* is the id that clients see, as 16 bytes: zeros for null, the bytes of 32 hex digits, or
// else a hash of the text. A version that was made here has its id as its name.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "proto/records.pb.h"

namespace hamster::meta {

inline constexpr std::size_t kMaxOriginVersionBytes = 1024;  // S3
inline constexpr std::size_t kMaxTransferredEtagBytes = 256;
inline constexpr std::uint64_t kLastTransferredDateMs = 253'402'300'799'999;  // the year 9999
// Origin.source of the versions that were taken back from a second history of the metadata, which
// tells them from imported ones.
inline constexpr std::uint64_t kRestoredSource = 1;

// Printable ASCII without spaces, not too long, and neither "null" nor 32 zeros.
bool is_origin_version(std::string_view text);
// Whether this store could not have generated the id.
bool is_external_id(std::string_view origin_version);
// An empty `origin_version` stands for the null version.
base::VersionId name_of_origin(std::string_view origin_version);
base::VersionId name_of(const proto::Version& version);
// Returns the version id that clients see, but empty for the null version.
std::string shown_id_of(const proto::Version& version);
// The timestamp ("stamp") at which the version counts as created in the history of its key. DateMap
// turns it into a date.
std::uint64_t made_stamp_of(const proto::Version& version);
// Returns made_stamp_of() as it was before a second site (a read-only replica cluster) moved the
// version up in the order.
std::uint64_t first_made_stamp_of(const proto::Version& version);
// Returns the place that the version had at `stamp_ms`, or its first place if it was made later.
std::string place_at(const proto::Version& version, std::uint64_t stamp_ms);
// The sender of a transferred version chooses its date and so its place. The next three go by what
// was committed here instead, as far as that is known: completely for the time of an undo window
// (the days to which a protected bucket can be restored). Since when the version is here.
std::uint64_t committed_stamp_of(const proto::Version& version);
// Since when it has its present place, and so makes the versions below it noncurrent.
std::uint64_t placed_stamp_of(const proto::Version& version);
// Like place_at().
std::string committed_place_at(const proto::Version& version, std::uint64_t stamp_ms);
inline bool is_replica(const proto::Version& version) {
    return version.has_origin() && version.origin().way() == proto::Origin::REPLICATION;
}

// For a new version that is copied from an old one: clears where that came from, and where it was
// replicated to.
void clear_history(proto::Version* version);

// Whether each field can be stored, and shown in a header.
bool is_valid(const proto::TransferInfo& transfer_info);
// Whether `here` is the version that `transfer_info` describes. They have the same name.
bool is_same_version(const proto::Version& here, const proto::TransferInfo& transfer_info,
                     std::uint64_t size);

// What is known about where a transferred version belongs among the versions of its key.
struct PlaceHint {
    base::VersionId by_date;                    // commit_order_id() of its date
    base::VersionId latest;                     // commit_order_id() of the present time
    std::optional<base::VersionId> older = {};  // the places of its neighbours, if they are here
    std::optional<base::VersionId> newer = {};
};
// Chooses a place: between the neighbours if there is one free, and below all versions that are
// created later. Apply uses it, so every release must compute the same.
base::VersionId place_for(const PlaceHint& hint);
// Like place_for(), for an import: it leaves room for versions that a later import fits in. `below`
// is the next place in use below `wish.newer`.
base::VersionId spaced_place_for(const PlaceHint& hint, const base::VersionId& below);
// Returns the next place below `place`, for when that one is taken.
base::VersionId place_below(const base::VersionId& place);

}  // namespace hamster::meta
