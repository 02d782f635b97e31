// Bugs that the simulator plants to prove that its checkers see them. Each place that can go wrong
// on purpose asks planted(Bug) once. Which answer it gets is decided by the link: every binary but
// the simulator takes the one of planted.cc, which is always false and which nothing can switch; so
// the simulator tests the very objects that are shipped.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>

namespace hamster::base {

enum class Bug {
    kNone,
    kWalAckBeforeSync,      // the log answers although its group never became durable
    kWalRetrySync,          // a failed write of the log is retried and believed
    kWalTruncateOnDamage,   // damage in the middle of the log is taken for its end
    kWalStaleRecord,        // a recycled log file's old groups count as new ones
    kShardAckBeforeSync,    // a packed record is cached, not durable, when it is answered
    kShardNoAddress,        // a slice is verified without looking at whose it is
    kShardLateBuffer,       // a group is written from memory that was used for something else
    kCollectPinned,         // garbage goes although a reader still needs it
    kCollectParts,          // an upload in progress does not keep its parts
    kOrphanInFlight,        // the orphan scan removes what is about to be committed
    kLastSliceShort,        // off by one in the last slice of a ranged read
    kRetryAsNew,            // a repeated proposal carries a new request id: applied twice
    kDropBeforeFlush,       // the log is dropped before the store is flushed
    kPreconditionTooEarly,  // If-None-Match is judged before the log only
    kCompleteAnyPart,       // Complete takes a part whatever ETag the client named
    kListSkipsAtBorder,     // a page begins one key too late
    kCommitUnverified,      // a body is committed though its checksum is wrong
    kDeleteForgotten,       // a delete is not replayed after a restart
    kOldEpochAdmitted,      // a node that missed a recovery goes on with its old log
    kShardsUnsought,        // after a recovery, shards count only where the layout says
    kUnreadString,          // a header that is not UTF-8 enters the log, and apply cannot read it
    kLevelTooEarly,         // a command is made before all members can apply it
    kReplicaDiffers,        // some nodes make other rows of a command than the rest
    kNullMixUp,             // the null version stays the newest although another one is newer
    kBypassCompliance,      // who asks to bypass governance mode gets past compliance mode too
    kExpireLocked,          // a lifecycle rule removes a version that is locked
    kLockUnread,            // a lock that is not understood counts as none
    kMarkerLost,            // who gets the metadata from others gets no delete markers
    kStragglerLost,         // an old master key goes although bodies still need it
    kBodyKeyReused,         // bodies are encrypted with the same key
    kSealLost,              // a body that is re-encoded loses the key that opens it
    kSecretForgotten,       // an old cluster secret goes although a key is still sealed under it
    kOldCaTrusted,          // a certificate that was good once stays so when its CA is replaced
    kQuotaTooEarly,         // a quota is judged before the log only
    kRevokedKeyKept,        // a node believes what it remembers of a key, however far behind it is
    kBypassUnpermitted,     // whoever asks to bypass governance mode may
    kReaderJoinsLate,       // a reader joins a round of confirmation that began before it came
    kEventLostAtNewLeader,  // a new leader takes what the one before was sending as delivered
    kCursorAhead,           // the cursor of a webhook moves before its events have arrived
    kScanTrusted,           // a scan that ends without an error counts as whole
    // Of consensus; found by the tests of raft/core.h.
    kRaftVoteLost,        // a vote is given before it is durable
    kRaftAckBeforeSync,   // a follower answers for entries that are not durable
    kRaftCountUnsynced,   // the leader counts its own entries before they are durable
    kRaftCommitOldTerm,   // entries of an earlier term are committed by counting
    kRaftStaleReads,      // reads are answered without asking whether this node still leads
    kRaftTwoMemberships,  // a membership change begins while another is under way
    kRaftKeepConflict,    // entries that contradict the leader's stay in the log
    kRaftVoteForShorter,  // a vote for a log that lacks what this one has
    kRaftVoteUnrepaired,  // a vote while entries may be missing that this node acknowledged
    kRaftLeadsAndHangs,   // a leader stays in office although its disk hangs
    // Of bodies that lie on several nodes.
    kAckBelowFloor,       // a body is acknowledged with no shard to spare
    kLayoutFenceIgnored,  // a body is committed as if it lay where the layout says by now
    kSettleUnfetched,     // the node of a slot says that it has all, before it has
    kLastShardRemoved,    // a surplus shard goes without a look at the other shards of its blob
    kRepairUnverified,    // damaged slices count as good ones where a shard is rebuilt
    kReadWrongSlot,       // a node answers with another slot's shard, and nobody notices
    kParityWrong,         // parity is computed wrongly, and sealed like any other
    kReplaceBeforeSync,   // a repaired shard is cached, not durable, when it takes the old one's
                          // place
    // Of verdicts.
    kStopIgnoresLinks,  // can-stop says yes although those that remain do not reach each other
    kWellIgnoresLinks,  // all is well although a link is missing
    kDownCounted,       // the shards of a node that is down count as there
    // Of nodes that form a cluster by themselves.
    kFoundsUnasked,   // a peer that does not answer counts as empty
    kServesUnformed,  // clients are served before all peers are members
    // Of replication to another cluster.
    kCopySkipped,      // a version counts as copied although it was never sent
    kChangeUnsent,     // what changes while its version is on its way is not sent again
    kLocksUncompared,  // a copy counts as equal although its lock is weaker
    kCoverUnseen,      // a copy counts as equal although clients get another current version there
    kUnlockFollows,    // a lock of a replica is lifted without the consent of its site
    // Of nodes with several disks.
    kStaleMirror,    // a start believes the first disk that has a log
    kSealedShrinks,  // an encrypted body is compressed although nobody has chosen that
    // Of recoveries.
    kScrubSkipsMirror,  // the scrub leaves out a mirror of the metadata
    kHarmfulAdvice,     // a start advises a step that loses data, and does not say so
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

// Any thread. The simulator's own definition stands in tests/simulation/hooks.cc.
bool planted(Bug bug);

}  // namespace hamster::base
