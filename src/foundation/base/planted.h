// Deliberate bugs that the simulator can switch on, to prove that its checkers detect them (a form
// of mutation testing). Each place that can misbehave on purpose calls simulator_injects(Bug) once.
//
// The definition of simulator_injects() is chosen at link time. Every binary but the simulator
// links planted.cc, which always returns false and has no switch. So the simulator tests the same
// object files that are shipped.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>

namespace hamster::base {

// In these comments, a group is the records of one durable write. A body is the bytes of an object
// or part, a shard is the piece of it on one disk, and a slice is a checksummed piece of a shard. A
// slot is one shard position in a placement group, and the layout maps slots to disks.
enum class Bug {
    kNone,
    kWalAckBeforeSync,      // the log acknowledges a group that never became durable
    kWalRetrySync,          // a failed write of the log is retried and believed
    kWalTruncateOnDamage,   // damage in the middle of the log is taken for its end
    kWalStaleRecord,        // old groups in a recycled log file count as new ones
    kShardAckBeforeSync,    // a packed record is acknowledged before it is durable
    kShardNoAddress,        // a slice is verified without checking its address
    kShardLateBuffer,       // a group is written from a buffer that was reused
    kCollectPinned,         // garbage is collected although a reader still needs it
    kCollectParts,          // an upload in progress does not keep its parts
    kOrphanInFlight,        // a shard is removed as unreferenced just before its commit
    kLastSliceShort,        // off by one in the last slice of a ranged read
    kRetryAsNew,            // a repeated proposal carries a new request id: applied twice
    kDropBeforeFlush,       // the log is dropped before the store is flushed
    kPreconditionTooEarly,  // If-None-Match is checked only before the Raft log
    kCompleteAnyPart,       // CompleteMultipartUpload takes a part whatever ETag the client named
    kListSkipsAtBorder,     // a page begins one key too late
    kCommitUnverified,      // a body is committed though its checksum is wrong
    kDeleteForgotten,       // a delete is not replayed after a restart
    kOldEpochAdmitted,      // a node that missed a recovery goes on with its old log
    kShardsUnsought,        // after a recovery, shards are sought only by the layout
    kUnreadString,          // a header that is not UTF-8 enters the log, and apply cannot read it
    kLevelTooEarly,         // a command is proposed before all members can apply it
    kReplicaDiffers,        // some nodes apply a command differently from the rest
    kNullMixUp,             // the null version stays the newest although another one is newer
    kBypassCompliance,      // bypassing governance mode also bypasses compliance mode
    kExpireLocked,          // a lifecycle rule removes a version that is locked
    kWindowByAge,           // an undo window counts from the write of a version, not from its end
    kTagsUseReserve,        // a change of tags may use the room that is reserved for restores
    kLockUnread,            // a lock that is not understood counts as none
    kMarkerLost,            // a metadata transfer to a node omits delete markers
    kStragglerLost,         // an old master key is deleted although bodies still need it
    kBodyKeyReused,         // bodies are encrypted with the same key
    kSealLost,              // a re-encoded body loses its encryption key
    kSecretForgotten,       // an old cluster secret is deleted while a key depends on it
    kOldCaTrusted,          // a certificate stays trusted after its CA is replaced
    kQuotaTooEarly,         // a quota is checked only before the Raft log
    kRevokedKeyKept,        // a node trusts its copy of a key, however stale it is
    kBypassUnpermitted,     // governance mode can be bypassed without permission
    kReaderJoinsLate,       // a read joins a leadership check that began before it arrived
    kEventLostAtNewLeader,  // a new leader takes events that were in flight as delivered
    kCursorAhead,           // the cursor of a webhook moves before its events have arrived
    kScanTrusted,           // a scan that ends without an error counts as whole
    // Bugs in consensus, which the tests of raft/core.h find.
    kRaftVoteLost,        // a vote is given before it is durable
    kRaftAckBeforeSync,   // a follower acknowledges entries that are not durable
    kRaftCountUnsynced,   // the leader counts its own entries before they are durable
    kRaftCommitOldTerm,   // entries of an earlier term are committed by counting
    kRaftStaleReads,      // reads are served without confirming leadership
    kRaftTwoMemberships,  // a membership change begins while another is under way
    kRaftKeepConflict,    // entries that contradict the leader's stay in the log
    kRaftVoteForShorter,  // a vote for a log that lacks what this one has
    kRaftVoteUnrepaired,  // a vote while entries may be missing that this node acknowledged
    kRaftLeadsAndHangs,   // a leader does not step down although its disk hangs
    // Bugs in bodies that are stored on several nodes.
    kAckBelowFloor,       // a body is acknowledged with no shard to spare
    kLayoutFenceIgnored,  // a body is committed although the layout has changed
    kSettleUnfetched,     // a node reports a slot as complete before it has all shards
    kLastShardRemoved,    // a surplus shard is removed without checking the other shards
    kRepairUnverified,    // damaged slices count as good ones where a shard is rebuilt
    kReadWrongSlot,       // a node returns another slot's shard, and nobody notices
    kParityWrong,         // parity is computed wrongly, but gets a valid checksum
    kReplaceBeforeSync,   // a repaired shard replaces the old one before it is durable
    // Bugs in health reports.
    kStopIgnoresLinks,  // can-stop says yes although the remaining nodes cannot reach each other
    kWellIgnoresLinks,  // all is reported well although two nodes cannot reach each other
    kDownCounted,       // the shards of a node that is down count as there
    // Bugs in the automatic formation of a cluster.
    kFoundsUnasked,   // a peer that does not respond counts as empty
    kServesUnformed,  // clients are served before all peers are members
    // Bugs in replication to another cluster.
    kCopySkipped,      // a version counts as copied although it was never sent
    kChangeUnsent,     // a change made while its version is in flight is not resent
    kLocksUncompared,  // a copy counts as equal although its lock is weaker
    kCoverUnseen,      // a copy counts as equal although clients get another current version there
    kUnlockFollows,    // a lock of a replica is lifted without the consent of its site
    // Bugs in backups.
    kBackupMissesVersion,   // a catalog lacks a noncurrent version that its counts include
    kBackupReusesLostPack,  // a run does not notice that a pack which it reuses has gone
    // Bugs in nodes with several disks.
    kStaleMirror,    // a start trusts the first disk with a copy of the log, even if that is stale
    kSealedShrinks,  // an encrypted body is compressed although nobody has chosen that
    // Bugs in recovery.
    kScrubSkipsMirror,  // the scrub leaves out one disk's copy of the metadata
    kHarmfulAdvice,     // a start advises a step that loses data, and does not say so
    kHarmfulStep,  // `hamster repair` goes on without missing disks, and neither asks nor says so
};

struct PlantedBug {
    Bug bug;
    std::string_view name;
};
inline constexpr std::array kPlantedBugs = {
    PlantedBug{Bug::kWalAckBeforeSync, "wal-ack-before-sync"},
    PlantedBug{Bug::kWalRetrySync, "wal-retry-sync"},
    PlantedBug{Bug::kWalTruncateOnDamage, "wal-truncate-on-damage"},
    PlantedBug{Bug::kWalStaleRecord, "wal-stale-record"},
    PlantedBug{Bug::kShardAckBeforeSync, "shard-ack-before-sync"},
    PlantedBug{Bug::kShardNoAddress, "shard-no-address"},
    PlantedBug{Bug::kShardLateBuffer, "shard-late-buffer"},
    PlantedBug{Bug::kCollectPinned, "collect-pinned"},
    PlantedBug{Bug::kCollectParts, "collect-parts"},
    PlantedBug{Bug::kOrphanInFlight, "orphan-in-flight"},
    PlantedBug{Bug::kLastSliceShort, "last-slice-short"},
    PlantedBug{Bug::kRetryAsNew, "retry-as-new"},
    PlantedBug{Bug::kDropBeforeFlush, "drop-before-flush"},
    PlantedBug{Bug::kPreconditionTooEarly, "precondition-too-early"},
    PlantedBug{Bug::kCompleteAnyPart, "complete-any-part"},
    PlantedBug{Bug::kListSkipsAtBorder, "list-skips-at-border"},
    PlantedBug{Bug::kCommitUnverified, "commit-unverified"},
    PlantedBug{Bug::kDeleteForgotten, "delete-forgotten"},
    PlantedBug{Bug::kUnreadString, "unread-string"},
    PlantedBug{Bug::kScanTrusted, "scan-trusted"},
};

// Whether this bug is switched on. Thread-safe. The simulator's definition is in
// tests/simulation/hooks.cc.
bool simulator_injects(Bug bug);

}  // namespace hamster::base
