// Measures whether background repair is slowing client requests down. It learns the normal p99
// latency of one kind of turn (a small request, or one MiB of a large one) while no repair
// interferes, and counts the turns that are late, that is, clearly slower than that. Repair
// throttles itself by this count (docs/adr/0094). No I/O, and not thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <optional>

#include "limit/latency_counts.h"
#include "limit/ticket.h"

namespace hamster::limit {

class LatencyMonitor {
  public:
    // Records a turn. If repair is interfering (`is_disturbed`), the turn does not change a normal
    // latency that is already known.
    void add(Us took, Us now, bool is_disturbed);
    // Returns how many turns were compared with the normal latency, and how many were late.
    [[nodiscard]] LatencyCounts delays() const { return delays_; }
    // Whether it has counted a turn in the last seconds.
    [[nodiscard]] bool has_clients(Us now) const { return now < has_clients_until_; }

  private:
    // A latency histogram with eight buckets for each power of two, up to a minute.
    struct Batch {
        std::array<std::uint32_t, 192> counts{};
        std::uint32_t turns = 0;
        Us began = 0;
    };
    void learn();

    Batch batch_;
    std::deque<Batch> batches_;    // oldest first
    std::optional<Us> late_from_;  // a turn that takes this long is late; unset until it is learned
    LatencyCounts delays_;
    Us has_clients_until_ = 0;
};

}  // namespace hamster::limit
