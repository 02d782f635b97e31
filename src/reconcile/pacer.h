// Limits background work to a rate in bytes per second: to much less while a node is overloaded,
// but never to nothing. Callers get their turns in the order in which they came. Control loop.
#pragma once

#include <cstdint>
#include <functional>

#include "base/metrics.h"
#include "jobs/pace.h"
#include "reconcile/context.h"
#include "reconcile/pass.h"
#include "runtime/sync.h"

namespace hamster::reconcile {

class Pacer {
  public:
    // While clients are served, re-encoding has this share of the rate: one part in so many. The
    // scrub is slow enough as it is, and repair has its window (fetch_window.h).
    static constexpr std::uint64_t kBusyShare = 4;
    // The same for work that is held back.
    static constexpr std::uint64_t kOverloadShare = 32;
    // A step that is held back counts for so many bytes at least: small ones cost nearly as much.
    static constexpr std::uint64_t kLeastStep = 64 * 1024;
    // Time that was not used counts for so much at most.
    static constexpr runtime::Micros kBurst = std::chrono::milliseconds(50);

    enum class Work : std::uint8_t { kRepair, kScrub, kReencode };
    // Whether a step would burden an overloaded node, and can wait. Asked again while it waits.
    using IsHeldBack = std::function<bool()>;

    // `pass` hears that the work goes on, or is held back. It may be null.
    Pacer(const ReconcileContext* context, Work work, Pass* pass, base::Metrics* metrics);

    // Waits until so many bytes may be moved at `bytes_per_s`, at least 1; or until the node stops.
    // Steps that are held back delay no others. `is_held_back` may be empty: never.
    runtime::Task<void> take(std::uint64_t bytes, std::uint64_t bytes_per_s,
                             IsHeldBack is_held_back);
    [[nodiscard]] bool holds_back() const { return held_ > 0; }

  private:
    runtime::Task<void> hold_back(std::uint64_t bytes, std::uint64_t bytes_per_s,
                                  IsHeldBack is_held_back);

    const ReconcileContext* context_;
    const bool yields_;
    Pass* pass_;
    jobs::Pace pace_;
    std::size_t held_ = 0;  // steps
    runtime::Semaphore held_turn_{1};
    base::Counter& held_back_;
};

}  // namespace hamster::reconcile
