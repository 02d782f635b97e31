// Finds how many requests of one class the node can work on at once (docs/adr/0032). Pure.
//
// A sample is the time that one turn spent with the node's own resources: commit, disk, memory and
// loop. The baseline is that time on a quiet node, and what a turn takes beyond it is waiting. The
// limit is moved so that the waiting stays near a target. It always lies between floor and ceiling.
#pragma once

#include <cstdint>

#include "limit/ticket.h"

namespace hamster::limit {

struct Range {
    std::uint32_t floor = 1;
    std::uint32_t ceiling = 1;
};

// How long a turn may wait: this, or the baseline if that is longer. With half of it, a disk
// stood idle for a quarter of the time.
inline constexpr Us kTargetWait = 100 * kMillisecond;

class AdaptiveLimit {
  public:
    struct Turn {
        Us own = 0;     // spent with the node's resources
        Us client = 0;  // for which it held its place while it waited for its client
    };

    AdaptiveLimit(Range range, std::uint32_t first);

    [[nodiscard]] std::uint32_t value() const { return static_cast<std::uint32_t>(limit_); }
    [[nodiscard]] const Range& range() const { return range_; }
    [[nodiscard]] Us baseline() const { return baseline_; }
    // Whether, in the last window, the limit held requests back and the others had to wait.
    [[nodiscard]] bool is_saturated() const { return is_saturated_; }

    void note_working(std::uint32_t working);
    // A request found no place.
    void note_full() { window_.was_full = true; }
    // True when the window has enough samples: call adjust() then.
    bool add(Turn turn, Us now);
    // `others_are_quiet`: no other class works above its floor.
    void adjust(bool others_are_quiet, Us now);

  private:
    struct Window {
        Us began = 0;
        std::int64_t samples = 0;
        Us own = 0;  // sums
        Us client = 0;
        std::uint32_t most_working = 0;
        bool was_full = false;
    };
    [[nodiscard]] Us allowed() const;
    void learn_baseline(Us own, bool is_quiet);

    Range range_;
    double limit_;
    Us baseline_ = 0;
    Window window_;
    std::uint32_t full_windows_ = 0;  // in a row
    bool is_saturated_ = false;
};

}  // namespace hamster::limit
