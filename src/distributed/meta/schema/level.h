// Format levels, which make rolling upgrades safe (docs/adr/0019). A level names the features that
// all members of a cluster can read and apply. Each release knows the levels up to its own. The
// metadata holds the cluster's level, and no node produces a command, a row or a file of a higher
// one. Each constant below is the level at which a feature above kFloorLevel begins; old_levels.h
// has the earlier ones. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "proto/commands.pb.h"

namespace hamster::meta {

inline constexpr std::uint32_t kFirstLevel = 1;
// The highest one that this build knows. A new one needs its release in level.cc, and rows in
// level_table.cc for what it brings.
inline constexpr std::uint32_t kLevel = 21;
// The lowest level at which a node serves. Everything above apply assumes it. An older store is
// raised to it at once, and does nothing else until then (replica/floor_gate.h).
inline constexpr std::uint32_t kFloorLevel = 20;
static_assert(kFloorLevel < kLevel, "a cluster rolls forward from the release before");

// From this level on, a backup's status describes each of its repositories, downtime ages no
// snapshot, and a restore is a stored job.
inline constexpr std::uint32_t kTracksRepositoriesFrom = 21;
// From this level on, the cluster records what each declaration (the YAML file of `hamster apply`)
// has granted.
inline constexpr std::uint32_t kRecordsGrantsFrom = 21;
// From this level on, a webhook can name its buckets.
inline constexpr std::uint32_t kNamesWebhookBucketsFrom = 21;
// From this level on, a shorter undo window that comes into force advances the revision of the
// settings that a primary site replicates.
inline constexpr std::uint32_t kCountsWindowEndsFrom = 21;
// From this level on, an import marks the identities and bucket settings that it has made, and
// counts the versions that it has copied out of turn.
inline constexpr std::uint32_t kMarksImportsFrom = 21;
// From this level on, the leader compares each replicated bucket with its copy at intervals.
inline constexpr std::uint32_t kScrubsLinksFrom = 21;
// From this level on, a webhook's cursor counts the events that have arrived ahead of it.
inline constexpr std::uint32_t kCountsDoneAheadFrom = 21;
// From this level on, commands say whether the disks are full, and quotas bound the metadata too.
inline constexpr std::uint32_t kKeepsRoomFrom = 21;
// From this level on, an access key can be deleted with the key that created it, a join token
// records its creator and can be revoked, and the feed names the long-term key behind a temporary
// one.
inline constexpr std::uint32_t kEndsWithMakersFrom = 21;
// From this level on, the parts of an upload under SSE-C or SSE-KMS have opaque ETags.
inline constexpr std::uint32_t kHidesPartEtagsFrom = 21;
// From this level on, the keys and secrets that predate a master key are replaced automatically.
inline constexpr std::uint32_t kReplacesClearKeysFrom = 21;
// From this level on, an undo window (the days to which a protected bucket can be restored) covers
// settings, tags and ACLs, a restore takes them back, and pairing with a replica site needs a shell
// on a node while a bucket is protected.
inline constexpr std::uint32_t kCoversSettingsFrom = 21;
// From this level on, the blobs that `hamster erase` frees are marked, and an undo window counts
// the removals that it refuses.
inline constexpr std::uint32_t kMarksErasuresFrom = 21;
// From this level on, a former first (primary) site reports its revocations to the site that has
// taken over.
inline constexpr std::uint32_t kReturnsRevocationsFrom = 21;
// From this level on, the metadata holds the destinations of alerts.
inline constexpr std::uint32_t kStoresAlertsFrom = 21;
// From this level on, a bucket records its last write, and can say how often it expects one.
inline constexpr std::uint32_t kRecordsLastWriteFrom = 21;

// The first release that knows the level, 1 to kLevel.
std::string_view release_of(std::uint32_t level);
// The highest level that a release knows, as far as this one can tell: at most kLevel.
std::uint32_t level_of(std::string_view release);
// Tells an operator why a feature is refused, and what to do. `feature` is the subject of the
// sentence, in the singular: "a restore from a backup needs level 21, ...".
std::string needs_level_text(std::string_view feature, std::uint32_t needed, std::uint32_t current);
// Tells an operator why a cluster of this level, below the floor, serves nothing, and what to do.
std::string below_floor_text(std::uint32_t current);

// The level that a command needs: the highest of all that is set in it (command_level.cc).
std::uint32_t level_needed_by(const proto::Command& command);

}  // namespace hamster::meta
