// Learns the p99 of one kind of turn while no repair disturbs it, and counts the turns that are
// late: that take much longer. Repair follows that count (docs/adr/0094). Pure.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <optional>

#include "limit/delays.h"
#include "limit/ticket.h"

namespace hamster::limit {

class DelayWatch {
  public:
    void add(Us took, Us now, bool is_disturbed);
    [[nodiscard]] Delays delays() const { return delays_; }
    // Whether it has counted a turn in the last seconds.
    [[nodiscard]] bool has_clients(Us now) const { return now < has_clients_until_; }

  private:
    // Turns by their time: eight steps for each power of two, up to a minute.
    struct Batch {
        std::array<std::uint32_t, 192> counts{};
        std::uint32_t turns = 0;
        Us began = 0;
    };
    void learn();

    Batch batch_;
    std::deque<Batch> batches_;  // oldest first
    std::optional<Us> late_from_;
    Delays delays_;
    Us has_clients_until_ = 0;
};

}  // namespace hamster::limit
