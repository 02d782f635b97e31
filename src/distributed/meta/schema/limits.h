// The size, count and time limits of the metadata, each with its unit and reason. "S3" marks a
// limit that is taken from Amazon S3. "Apply" is the Raft state machine, which enforces most of
// them on every replica, and "cluster time" is the clock of the timestamps in its commands.
#pragma once

#include <cstddef>
#include <cstdint>

namespace hamster::meta {

inline constexpr std::size_t kMaxKeyBytes = 1024;           // S3
inline constexpr std::size_t kMaxUserMetadataBytes = 2048;  // S3: names and values
inline constexpr std::size_t kMaxTags = 10;                 // S3
inline constexpr std::uint32_t kMaxParts = 10000;           // S3
// What the metadata keeps of one part, in bytes: an object has up to kMaxParts of them in its row.
inline constexpr std::size_t kMaxPartRowBytes = 512;
inline constexpr std::uint64_t kMinPartBytes = 5ULL << 20;       // S3: all but the last
inline constexpr std::uint64_t kMaxObjectPutBytes = 5ULL << 30;  // S3: one PUT or part
inline constexpr std::uint32_t kMaxBucketsPerUser = 10000;       // S3's present default
// Proposals under way at once; more wait their turn. Bounds what is queued in front of the log.
inline constexpr std::size_t kMaxProposalsInFlight = 4096;
// A command, in bytes. The longest that clients cause, an object of 10,000 parts, has half of it. A
// longer one would not fit into one message to another node, and would block all later commits.
inline constexpr std::size_t kMaxCommandBytes = 3UL << 20;
// The results of commands are cached this long, in cluster time, for retries with the same request
// id. An older request id is refused, so a retry is never executed twice.
inline constexpr std::uint64_t kRequestMemoryMs = 2ULL * 60 * 1000;
// A request id may be dated ahead of cluster time by this much, since another node may have made
// it.
inline constexpr std::uint64_t kRequestAheadMs = 60ULL * 1000;
// Cached results are dropped in time spans of this length, with one range deletion each.
inline constexpr std::uint64_t kRequestForgetStepMs = 10ULL * 1000;
// A repeated Complete or Abort of an upload that ended is recognised this long.
inline constexpr std::uint64_t kFinishedUploadMemoryMs = 24ULL * 60 * 60 * 1000;
// Finished uploads forgotten by one upload command; more than one, so that the backlog shrinks.
inline constexpr std::size_t kForgetUploadsPerCommand = 16;
// DeleteBucket aborts the uploads in progress in one batch; with more parts than this it refuses.
inline constexpr std::size_t kMaxPartsPerBucketDelete = 100'000;
// A blob (the stored bytes of one object or part) must be committed this soon after its shards were
// finished; apply refuses later ones.
inline constexpr std::uint64_t kCommitWindowMs = 60ULL * 60 * 1000;
// Shards without metadata are orphans when older than this; leaves room for the window above.
inline constexpr std::uint64_t kOrphanGraceMs = 2 * kCommitWindowMs;
// Members of one cluster: what they say about themselves is read and sent as a whole.
inline constexpr std::size_t kMaxNodes = 1000;
// Join tokens kept; beyond it the expired ones are forgotten, then the used ones.
inline constexpr std::size_t kMaxTokens = 1000;
inline constexpr std::size_t kMaxLabelBytes = 63;       // a node's name, a zone: a DNS label's
inline constexpr std::size_t kMaxHostBytes = 255;       // what a machine calls itself: DNS
inline constexpr std::size_t kMaxAddressBytes = 255;    // host:port
inline constexpr std::size_t kMaxVersionBytes = 64;     // of a node's binary
inline constexpr std::size_t kMaxSealedKeyBytes = 256;  // a key of 32 bytes, and its seal
// The size of a key after an external key service has wrapped it.
inline constexpr std::size_t kMaxOutsideKeyBytes = 8192;
inline constexpr std::size_t kMaxOutsideBytes = 1024;    // the text that identifies that service
inline constexpr std::size_t kMaxGrants = 100;           // S3: of an ACL
inline constexpr std::size_t kMaxEntityName = 255;       // AWS: the URL of a provider
inline constexpr std::size_t kMaxPolicyBytes = 65536;    // of a bucket; S3 takes less
inline constexpr std::size_t kMaxMasterNameBytes = 256;  // as AWS has it for aliases
inline constexpr std::size_t kMaxMasterKeys = 1000;
inline constexpr int kMaxMasterVersions = 100;  // of a key, while bodies still need the old ones
inline constexpr int kMaxResealed = 1000;       // bodies or secrets in a command
// Rows that one command examines when secrets are re-encrypted under a new cluster secret.
inline constexpr std::size_t kMaxResealedRows = 1000;
// Temporary keys are counted by their expiry, in spans of this length: 432 for the longest life.
inline constexpr std::uint64_t kSessionSpanMs = 5ULL * 60 * 1000;
// The most shard positions (slots) of a placement partition, and so the largest k + m of a blob. It
// leaves room above the widest erasure code.
inline constexpr std::size_t kMaxSlots = 32;
// Former disks that a partition can list (layout.h). They add up when a move begins before the last
// one has finished.
inline constexpr std::size_t kMaxSources = 32;
// kMaxSources below format level 15. One move of all slots of a wide erasure code needs more.
inline constexpr std::size_t kMaxSourcesOfNodes = 8;
// Blob rows read at a time when those of a store that is older than their counts are counted.
inline constexpr std::size_t kBlobScanRows = 1000;

}  // namespace hamster::meta
