// What an operator is told to do, as data. The texts of alarms and of failed starts are made from
// it, and the simulated operator carries out the same steps. So the simulator tests the advice that
// people read (docs/adr/0118). Pure.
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

// When a step applies. The operator can tell these, and the node cannot.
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

// What a step can cost. The text of the step says so.
enum class Loss : std::uint8_t {
    kNone,
    kLaterChanges,
    kMissingShards,
    kUnknownShards,
    kSecondHistory,
};

struct AdviceStep {
    constexpr AdviceStep() = default;
    // Sentences that only a person can act on. They must not name a step that can lose data.
    constexpr AdviceStep(const char* sentences) : remark(sentences) {}
    constexpr AdviceStep(Remedy what) : remedy(what) {}
    constexpr AdviceStep(When condition, Remedy what, Loss cost = Loss::kNone)
        : when(condition), remedy(what), loss(cost) {}

    When when = When::kAlways;
    std::optional<Remedy> remedy;  // without one, the step is its remark
    Loss loss = Loss::kNone;
    std::string_view remark;
};

// Steps in the order in which to try them. The operator stops when the trouble has ended.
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

// It has no steps unless the reason is one why a node does not start.
Advice advice_for(Reason reason);
// An error whose text is `facts`, followed by the advice for its reason.
std::unexpected<Error> fail_with_advice(Code code, Reason reason, std::string_view facts);

}  // namespace hamster::base
