// When a stream of the audit export is written next, and how its rounds have ended. After each
// failure in a row it rests twice as long. Control loop.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/metrics.h"
#include "base/result.h"
#include "runtime/world.h"

namespace hamster::feed {

class ExportRounds {
  public:
    // `stream`: the label in the metrics, a literal. `first_rest_ms`: after the first failure.
    ExportRounds(runtime::Clock* clock, base::Metrics* metrics, std::string_view stream,
                 std::uint64_t every_ms, std::uint64_t first_rest_ms);

    // `presses`: so much waits that only a failure is a reason to rest.
    [[nodiscard]] bool is_due(bool presses) const;
    void count_file() { files_.add(); }
    // Logs what has changed.
    void end(const Result<void>& outcome);
    // The export was set anew: the next round is due, and old failures say nothing.
    void forget();
    // Of the last round; empty: none.
    [[nodiscard]] const std::string& error() const { return error_; }

  private:
    runtime::Clock* clock_;
    std::string_view stream_;
    std::uint64_t every_ms_;
    std::uint64_t first_rest_ms_;
    base::Counter& files_;
    base::Counter& failures_;
    runtime::Time next_;
    unsigned failures_in_a_row_ = 0;
    std::string error_;
};

}  // namespace hamster::feed
