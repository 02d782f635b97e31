// The remediation steps that Hamster recommends to an operator, represented as data. Each step has
// a condition, a remedy, and the data loss that it may cause. The texts of alarms and of startup
// errors are generated from these steps, and the simulator's model of an operator carries out the
// same steps. So the simulator tests the advice that people read (docs/adr/0118). No I/O.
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
    kDiskBrokenAlone,
    kDisksLost,
    kMostDisksBroken,
    kNodeLost,
    kVotersLost,
    kNothingNewer,
    kOriginalGone,
    kClocksRight,
    kSideGivenUp,
    kFirstSiteLost,
};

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
    kRenameEpochFile,
    kAcceptLostDisks,
    kAcceptLostSegments,
    kRecover,
    kRestoreMetadata,
    kRestoreDataDirectory,
    kRejoin,
    kDropUnknownShards,
    kRestoreHistory,
    kDiscardHistory,
    kReleaseBuckets,
    kConfirmMove,
    kAcceptTime,
    kResetDates,
    kVerifySite,
    kPromoteSite,
};

// The data that a step can lose. The text of the step warns of it.
enum class Loss : std::uint8_t {
    kNone,
    kLaterChanges,
    kMissingShards,
    kUnknownShards,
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
    // Whole sentences.
    [[nodiscard]] std::string text() const;

  private:
    static constexpr std::size_t kMaxSteps = 6;  // more belong in the manual
    std::array<AdviceStep, kMaxSteps> steps_{};
    std::size_t count_ = 0;
};

// Returns no steps unless `reason` is one of the reasons why a node does not start.
Advice advice_for(Reason reason);
// An error whose text is `facts`, followed by the advice for its reason.
std::unexpected<Error> fail_with_advice(Code code, Reason reason, std::string_view facts);

}  // namespace hamster::base
