#include "feed/export/rounds.h"

#include <algorithm>
#include <chrono>

#include "base/log.h"

namespace hamster::feed {

ExportRounds::ExportRounds(runtime::Clock* clock, base::Metrics* metrics, std::string_view stream,
                           std::uint64_t every_ms, std::uint64_t first_rest_ms)
    : clock_(clock),
      stream_(stream),
      every_ms_(every_ms),
      first_rest_ms_(first_rest_ms),
      files_(metrics->counter("hamster_audit_files_total",
                              "Files that this node has written for the audit export",
                              {{"stream", std::string(stream)}})),
      failures_(metrics->counter("hamster_audit_failures_total",
                                 "Times that this node could not write a file of the audit export",
                                 {{"stream", std::string(stream)}})) {}

bool ExportRounds::is_due(bool presses) const {
    return clock_->now() >= next_ || (presses && failures_in_a_row_ == 0);
}

void ExportRounds::end(const Result<void>& outcome) {
    constexpr unsigned kMaxDoublings = 4;
    if (outcome) {
        if (!error_.empty()) LOG_INFO("feed", "the audit export works again ({} stream)", stream_);
        forget();
        next_ = clock_->now() + std::chrono::milliseconds(every_ms_);
        return;
    }
    if (error_ != outcome.error().context) {
        error_ = outcome.error().context;
        LOG_WARN("feed", "the audit export fails ({} stream): {}", stream_, error_);
    }
    failures_.add();
    const std::uint64_t rest_ms = first_rest_ms_ << std::min(failures_in_a_row_++, kMaxDoublings);
    next_ = clock_->now() + std::chrono::milliseconds(rest_ms);
}

void ExportRounds::forget() {
    next_ = {};
    failures_in_a_row_ = 0;
    error_.clear();
}

}  // namespace hamster::feed
