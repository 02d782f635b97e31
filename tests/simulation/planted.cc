#include "planted.h"

#include <algorithm>
#include <array>
#include <utility>

namespace hamster {

namespace {
base::Bug planted_bug = base::Bug::kNone;
}  // namespace

// Stands in for the one of src/base/planted.cc, in this binary only.
bool base::planted(base::Bug bug) { return planted_bug == bug; }

void simulation::plant(base::Bug bug) { planted_bug = bug; }
base::Bug simulation::what_is_planted() { return planted_bug; }

std::uint64_t simulation::likely_seed(base::Bug bug, bool cluster) {
    using base::Bug;
    constexpr std::array<std::pair<Bug, std::uint64_t>, 11> kAlone{{
        {Bug::kWalRetrySync, 36},
        {Bug::kWalTruncateOnDamage, 2635},
        {Bug::kWalStaleRecord, 7},
        {Bug::kShardNoAddress, 546},
        {Bug::kCollectPinned, 291},
        {Bug::kOrphanInFlight, 291},
        {Bug::kDropBeforeFlush, 94},
        {Bug::kPreconditionTooEarly, 153},
        {Bug::kListSkipsAtBorder, 5},
        {Bug::kDeleteForgotten, 5},
        {Bug::kScanTrusted, 124},
    }};
    constexpr std::array<std::pair<Bug, std::uint64_t>, 42> kClusters{{
        {Bug::kRaftVoteLost, 2},        {Bug::kRaftAckBeforeSync, 21},
        {Bug::kRaftStaleReads, 321},    {Bug::kRaftKeepConflict, 82},
        {Bug::kRaftVoteForShorter, 57}, {Bug::kPreconditionTooEarly, 22},
        {Bug::kShardAckBeforeSync, 7},  {Bug::kAckBelowFloor, 50},
        {Bug::kLayoutFenceIgnored, 40}, {Bug::kSettleUnfetched, 21},
        {Bug::kParityWrong, 4},         {Bug::kRepairUnverified, 25},
        {Bug::kReadWrongSlot, 105},     {Bug::kReplaceBeforeSync, 19},
        {Bug::kLevelTooEarly, 12},      {Bug::kNullMixUp, 56},
        {Bug::kBypassCompliance, 276},  {Bug::kExpireLocked, 148},
        {Bug::kStragglerLost, 33},      {Bug::kBodyKeyReused, 97},
        {Bug::kSealLost, 205},          {Bug::kSecretForgotten, 90},
        {Bug::kOldCaTrusted, 76},       {Bug::kLockUnread, 89},
        {Bug::kMarkerLost, 31},         {Bug::kRevokedKeyKept, 32},
        {Bug::kBypassUnpermitted, 28},  {Bug::kQuotaTooEarly, 9},
        {Bug::kOldEpochAdmitted, 8},    {Bug::kShardsUnsought, 10},
        {Bug::kReaderJoinsLate, 22},    {Bug::kEventLostAtNewLeader, 25},
        {Bug::kLastShardRemoved, 10},   {Bug::kStopIgnoresLinks, 69},
        {Bug::kWellIgnoresLinks, 69},   {Bug::kDownCounted, 166},
        {Bug::kChangeUnsent, 8},        {Bug::kLocksUncompared, 23},
        {Bug::kCoverUnseen, 2},         {Bug::kUnlockFollows, 26},
        {Bug::kStaleMirror, 1},         {Bug::kSealedShrinks, 1110},
    }};
    const auto seed_in = [bug](const auto& seeds) {
        const auto found =
            std::ranges::find(seeds, bug, [](const auto& entry) { return entry.first; });
        return found == seeds.end() ? 1 : found->second;
    };
    return cluster ? seed_in(kClusters) : seed_in(kAlone);
}

}  // namespace hamster
