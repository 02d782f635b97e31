// Whether this node is fit to lead. It is not while its disk is full, while its state is not
// trusted, or while its disk is dying. The last two count only until the others have failed for
// long to find a leader. Pure.
#pragma once

#include <utility>

#include "raft/core.h"

namespace hamster::raft {

class Fitness {
  public:
    explicit Fitness(int election_ticks) : most_ticks_unled_(kUnledElections * election_ticks) {}

    // A write waits for space.
    [[nodiscard]] bool is_disk_full() const { return is_disk_full_; }
    // Apply has been waiting for space for long.
    [[nodiscard]] bool is_store_full() const { return is_store_full_; }
    [[nodiscard]] bool is_distrusted() const { return is_distrusted_; }
    // It leaves elections to the others for a while.
    [[nodiscard]] bool holds_back() const {
        return is_distrusted_ || is_degraded_ || is_store_full_;
    }

    // The core learns of these two with the next tell().
    void note_full_disk() { is_disk_full_ = true; }
    void distrust() { is_distrusted_ = true; }
    // Tells the core whether it may campaign.
    void tell(Core* core) const {
        const bool is_needed = ticks_unled_ > most_ticks_unled_;
        core->set_may_campaign(!is_disk_full_ && (!holds_back() || is_needed));
    }

    // The following tell the core at once.
    void note_written(Core* core) {
        if (std::exchange(is_disk_full_, false)) tell(core);
    }
    void trust(Core* core) {
        ticks_unled_ = 0;
        if (std::exchange(is_distrusted_, false)) tell(core);
    }
    void set_degraded(Core* core, bool is_degraded) {
        if (std::exchange(is_degraded_, is_degraded) == is_degraded) return;
        if (!is_distrusted_) ticks_unled_ = 0;
        tell(core);
    }
    void set_store_full(Core* core, bool is_full) {
        if (std::exchange(is_store_full_, is_full) != is_full) tell(core);
    }
    // The leader hands over to this node. It knows of the dying disk, and has nobody better.
    void note_asked_to_lead(Core* core) {
        if (!is_degraded_ || is_distrusted_) return;
        ticks_unled_ = most_ticks_unled_ + 1;
        tell(core);
    }
    // A tick has passed in which this node held back.
    void tick(Core* core) {
        ticks_unled_ = core->leader().is_zero() ? ticks_unled_ + 1 : 0;
        tell(core);
    }

  private:
    static constexpr int kUnledElections = 4;  // so long others may find a leader among themselves

    const int most_ticks_unled_;
    bool is_disk_full_ = false;
    bool is_store_full_ = false;
    bool is_distrusted_ = false;
    bool is_degraded_ = false;
    int ticks_unled_ = 0;  // while it holds back
};

}  // namespace hamster::raft
