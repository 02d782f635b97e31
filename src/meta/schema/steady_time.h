// The time by which locks end (docs/adr/0024). It follows cluster time, but goes on with the clocks
// that nobody can set: wherever cluster time leaps, it falls behind, and locks last longer. The
// leader adds it to every command and heartbeat; every node notes it, and goes on from there if it
// becomes the leader. meta/replica/time_note.h takes it over a restart. Any thread.
#pragma once

#include <atomic>
#include <cstdint>

#include "runtime/world.h"

namespace hamster::meta {

class SteadyTime {
  public:
    // It is at least so late now, ms since 1970.
    void note(std::uint64_t lock_ms, runtime::Time now);
    // 0: nothing was noted yet.
    [[nodiscard]] std::uint64_t at(runtime::Time now) const;

  private:
    static constexpr std::int64_t kUnknown = INT64_MIN;
    std::atomic<std::int64_t> ahead_ms_{kUnknown};  // of Clock::now()
};

}  // namespace hamster::meta
