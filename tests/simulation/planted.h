// The planted bugs that each simulator must find. Those of one node are in base/planted.h.
#pragma once

#include <array>

#include "base/planted.h"

namespace hamster::simulation {

// Those that clusters are to find. The rest of one node's are found by one node. Five of consensus
// are left to raft_test: no seed of the first thousand has the power cuts that show entries counted
// before they are durable, entries of an earlier term committed by counting need a schedule that
// dice do not find, the policy never asks for two changes of the membership at once, no node
// opens a damaged log to rejoin, and a leader whose disk hangs is not timed here.
inline constexpr std::array kClusterBugs = {
    base::PlantedBug{base::Bug::kRaftVoteLost, "raft-vote-lost"},
    base::PlantedBug{base::Bug::kRaftAckBeforeSync, "raft-ack-before-sync"},
    base::PlantedBug{base::Bug::kRaftStaleReads, "raft-stale-reads"},
    base::PlantedBug{base::Bug::kRaftKeepConflict, "raft-keep-conflict"},
    base::PlantedBug{base::Bug::kRaftVoteForShorter, "raft-vote-for-shorter"},
    base::PlantedBug{base::Bug::kRetryAsNew, "retry-as-new"},
    base::PlantedBug{base::Bug::kPreconditionTooEarly, "precondition-too-early"},
    base::PlantedBug{base::Bug::kWalAckBeforeSync, "wal-ack-before-sync"},
    base::PlantedBug{base::Bug::kShardAckBeforeSync, "shard-ack-before-sync"},
    base::PlantedBug{base::Bug::kAckBelowFloor, "ack-below-floor"},
    base::PlantedBug{base::Bug::kLayoutFenceIgnored, "layout-fence-ignored"},
    base::PlantedBug{base::Bug::kSettleUnfetched, "settle-unfetched"},
    base::PlantedBug{base::Bug::kLastShardRemoved, "last-shard-removed"},
    base::PlantedBug{base::Bug::kParityWrong, "parity-wrong"},
    base::PlantedBug{base::Bug::kRepairUnverified, "repair-unverified"},
    base::PlantedBug{base::Bug::kReadWrongSlot, "read-wrong-slot"},
    base::PlantedBug{base::Bug::kReplaceBeforeSync, "replace-before-sync"},
    base::PlantedBug{base::Bug::kUnreadString, "unread-string"},
    base::PlantedBug{base::Bug::kLevelTooEarly, "level-too-early"},
    base::PlantedBug{base::Bug::kReplicaDiffers, "replica-differs"},
    base::PlantedBug{base::Bug::kNullMixUp, "null-mix-up"},
    base::PlantedBug{base::Bug::kBypassCompliance, "bypass-compliance"},
    base::PlantedBug{base::Bug::kExpireLocked, "expire-locked"},
    base::PlantedBug{base::Bug::kStragglerLost, "straggler-lost"},
    base::PlantedBug{base::Bug::kBodyKeyReused, "body-key-reused"},
    base::PlantedBug{base::Bug::kSealLost, "seal-lost"},
    base::PlantedBug{base::Bug::kSecretForgotten, "secret-forgotten"},
    base::PlantedBug{base::Bug::kOldCaTrusted, "old-ca-trusted"},
    base::PlantedBug{base::Bug::kLockUnread, "lock-unread"},
    base::PlantedBug{base::Bug::kMarkerLost, "marker-lost"},
    base::PlantedBug{base::Bug::kRevokedKeyKept, "revoked-key-kept"},
    base::PlantedBug{base::Bug::kBypassUnpermitted, "bypass-unpermitted"},
    base::PlantedBug{base::Bug::kQuotaTooEarly, "quota-too-early"},
    base::PlantedBug{base::Bug::kOldEpochAdmitted, "old-epoch-admitted"},
    base::PlantedBug{base::Bug::kShardsUnsought, "shards-unsought"},
    base::PlantedBug{base::Bug::kStopIgnoresLinks, "stop-ignores-links"},
    base::PlantedBug{base::Bug::kWellIgnoresLinks, "well-ignores-links"},
    base::PlantedBug{base::Bug::kDownCounted, "down-counted"},
    base::PlantedBug{base::Bug::kReaderJoinsLate, "reader-joins-late"},
    base::PlantedBug{base::Bug::kEventLostAtNewLeader, "event-lost-at-new-leader"},
    base::PlantedBug{base::Bug::kCursorAhead, "cursor-ahead"},
    base::PlantedBug{base::Bug::kSealedShrinks, "sealed-shrinks"},
};

// Those that the simulator of backups is to find.
inline constexpr std::array kBackupBugs = {
    base::PlantedBug{base::Bug::kBackupMissesVersion, "backup-misses-version"},
    base::PlantedBug{base::Bug::kBackupReusesLostPack, "backup-reuses-lost-pack"},
};

// Those that machines with several disks are to find.
inline constexpr std::array kDisksBugs = {
    base::PlantedBug{base::Bug::kStaleMirror, "stale-mirror"},
    base::PlantedBug{base::Bug::kDownCounted, "down-counted"},
};

// Those that an operator is to find who runs `hamster repair`.
inline constexpr std::array kOperatorBugs = {
    base::PlantedBug{base::Bug::kHarmfulAdvice, "harmful-advice"},
    base::PlantedBug{base::Bug::kHarmfulStep, "harmful-step"},
    base::PlantedBug{base::Bug::kScrubSkipsMirror, "scrub-skips-mirror"},
};

// Those that nodes are to find that form a cluster by themselves.
inline constexpr std::array kFormingBugs = {
    base::PlantedBug{base::Bug::kFoundsUnasked, "founds-unasked"},
    base::PlantedBug{base::Bug::kServesUnformed, "serves-unformed"},
};

// Those that a thief with root's key is to find in a protected bucket.
inline constexpr std::array kProtectBugs = {
    base::PlantedBug{base::Bug::kWindowByAge, "window-by-age"},
    base::PlantedBug{base::Bug::kTagsUseReserve, "tags-use-reserve"},
};

// Those that two clusters are to find, of which one replicates to the other.
inline constexpr std::array kSitesBugs = {
    base::PlantedBug{base::Bug::kCopySkipped, "copy-skipped"},
    base::PlantedBug{base::Bug::kChangeUnsent, "change-unsent"},
    base::PlantedBug{base::Bug::kLocksUncompared, "locks-uncompared"},
    base::PlantedBug{base::Bug::kCoverUnseen, "cover-unseen"},
    base::PlantedBug{base::Bug::kUnlockFollows, "unlock-follows"},
};

}  // namespace hamster::simulation
