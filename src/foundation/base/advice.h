// The remediation steps that Hamster recommends to an operator, represented as data. Each step has
// a condition, a remedy, and the data loss that it may cause. The texts of alarms and of startup
// errors are generated from these steps, and `hamster repair` carries out the same steps, also in
// the simulator. So the simulator tests the advice that people read (docs/adr/0118). No I/O.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/reason.h"

namespace hamster::base {

// The condition under which a step applies. The operator can check these, but the node cannot.
// "Alone" means in a single-node cluster.
enum class When : std::uint8_t {
    kAlways,
    kItStays,  // the steps before this one have not helped
    kItStaysAlone,
    kItStaysInCluster,
    kDiskReadOnly,
    kDiskBroken,
    kDiskBrokenAlone,  // a disk of a single-node cluster is broken
    kDisksLost,        // the missing disks are lost for good
    kMostDisksBroken,
    kNodeLost,      // all disks of the node are lost
    kVotersLost,    // half of the Raft voters or more are lost, or cannot vote
    kNothingNewer,  // no newer metadata will be restored
    kOriginalGone,  // the store whose copy this is will never run again
    kClocksRight,
    kSideGivenUp,    // the cluster has split in two, and the operator gives this side up
    kFirstSiteLost,  // the primary of two paired clusters (sites) is lost
};

// What the operator does. advice.cc has the sentence and the command for each.
enum class Remedy : std::uint8_t {
    kCheckDisk,
    kReconnectDisks,
    kStartNodes,
    kRestartNode,
    kFreeSpace,
    kSetClocks,
    kScrub,
    kCopyDisk,
    kReplaceDisk,
    kReplaceMissingDisk,  // of a node that does not start without it
    kReplaceNode,
    kListLostObjects,
    kRestoreFile,
    kRenameEpochFile,  // the file that lists the cluster's recoveries
    // Start although too few of the node's disks are left for a quorum.
    kAcceptLostDisks,
    kAcceptLostSegments,  // start without the missing segment files, which hold shards
    kRecover,             // `hamster recover`: go on with the metadata that is left
    kRestoreMetadata,     // restore it from a backup file
    kRestoreDataDirectory,
    kRejoin,             // have the node join its cluster again, keeping its shards
    kDropUnknownShards,  // delete the shards that the metadata does not know
    kRestoreHistory,     // bring back the objects of a second history (see `Loss`)
    kDiscardHistory,     // delete a second history
    kReleaseBuckets,     // allow deletes again in buckets whose object locks may be missing
    kConfirmMove,        // let a copied data directory take the place of the original
    kAcceptTime,         // have the cluster trust the nodes' clocks
    // Set the dates back after a clock was ahead.
    kResetDates,
    kVerifySite,          // compare the primary site with its replica
    kPromoteSite,         // make the replica site the primary
    kRestoreLostObjects,  // from a backup of the store, in place
    kRemoveLostDisk,      // give up a disk whose shards cannot all be rebuilt
    kRemoveLostNode,
    kAcceptLostObjects,  // record that they have no copy, which deletes nothing
};

// The data that a step can lose. The text of the step warns of it.
enum class Loss : std::uint8_t {
    kNone,
    kLaterChanges,   // the latest changes
    kMissingShards,  // the objects that other disks cannot rebuild
    kUnknownShards,  // the shards that the metadata does not know
    // What was not restored from a second history: metadata that was found beside the metadata in
    // use, and has changes that the store lacks.
    kSecondHistory,
};

struct AdviceStep {
    constexpr AdviceStep() = default;
    // A step in free text, which only a person can act on. It must not recommend anything that can
    // lose data.
    constexpr AdviceStep(const char* sentences) : remark(sentences) {}
    constexpr AdviceStep(Remedy what) : remedy(what) {}
    constexpr AdviceStep(When condition, Remedy what, Loss cost = Loss::kNone)
        : when(condition), remedy(what), loss(cost) {}

    // Returns this step alone, as whole sentences.
    [[nodiscard]] std::string text() const;

    When when = When::kAlways;
    std::optional<Remedy> remedy;  // without one, the step is its remark
    Loss loss = Loss::kNone;
    std::string_view remark;
};

// Steps in the order in which to try them. The operator stops as soon as the problem is solved.
class Advice {
  public:
    constexpr Advice() = default;
    constexpr Advice(const char* remark) : Advice({AdviceStep(remark)}) {}
    constexpr Advice(std::initializer_list<AdviceStep> steps) {
        for (const AdviceStep& step : steps) steps_.at(count_++) = step;
    }

    [[nodiscard]] std::span<const AdviceStep> steps() const { return {steps_.data(), count_}; }
    // Returns the advice as whole sentences.
    [[nodiscard]] std::string text() const;

  private:
    static constexpr std::size_t kMaxSteps = 8;  // more belong in the manual
    std::array<AdviceStep, kMaxSteps> steps_{};
    std::size_t count_ = 0;
};

// Returns no steps unless `reason` is one of the reasons why a node does not start.
Advice advice_for(Reason reason);
// An error whose text is `facts`, followed by the advice for its reason.
std::unexpected<Error> fail_with_advice(Code code, Reason reason, std::string_view facts);

}  // namespace hamster::base
