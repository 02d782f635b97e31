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
    constexpr std::array<std::pair<Bug, std::uint64_t>, 8> kAlone{{
        {Bug::kWalRetrySync, 36},
        {Bug::kWalTruncateOnDamage, 532},
        {Bug::kWalStaleRecord, 7},
        {Bug::kShardNoAddress, 31},
        {Bug::kCollectPinned, 330},
        {Bug::kOrphanInFlight, 381},
        {Bug::kDropBeforeFlush, 275},
        {Bug::kPreconditionTooEarly, 5},
    }};
    constexpr std::array<std::pair<Bug, std::uint64_t>, 27> kClusters{{
        {Bug::kRaftVoteLost, 1008},     {Bug::kRaftAckBeforeSync, 484},
        {Bug::kRaftStaleReads, 740},    {Bug::kRaftKeepConflict, 53},
        {Bug::kRaftVoteForShorter, 23}, {Bug::kPreconditionTooEarly, 30},
        {Bug::kAckBelowFloor, 4},       {Bug::kLayoutFenceIgnored, 100},
        {Bug::kSettleUnfetched, 135},   {Bug::kReadWrongSlot, 19},
        {Bug::kRepairUnverified, 130},  {Bug::kReplaceBeforeSync, 19},
        {Bug::kNullMixUp, 56},          {Bug::kBypassCompliance, 276},
        {Bug::kExpireLocked, 148},      {Bug::kLockUnread, 89},
        {Bug::kMarkerLost, 40},         {Bug::kStragglerLost, 33},
        {Bug::kBodyKeyReused, 56},      {Bug::kSealLost, 205},
        {Bug::kSecretForgotten, 90},    {Bug::kOldCaTrusted, 76},
        {Bug::kRevokedKeyKept, 32},     {Bug::kBypassUnpermitted, 28},
        {Bug::kOldEpochAdmitted, 8},    {Bug::kShardsUnsought, 42},
        {Bug::kQuotaTooEarly, 9},
    }};
    const auto seed_in = [bug](const auto& seeds) {
        const auto found =
            std::ranges::find(seeds, bug, [](const auto& entry) { return entry.first; });
        return found == seeds.end() ? 1 : found->second;
    };
    return cluster ? seed_in(kClusters) : seed_in(kAlone);
}

}  // namespace hamster
