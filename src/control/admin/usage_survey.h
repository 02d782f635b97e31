// Finds the largest buckets and the fullest quotas, for metrics and alarms. A survey reads the
// counters of every bucket and every quota, but keeps only the top `kSurveyKeeps`, so that the
// number of metric series is bounded. It can read many rows: run it on the thread pool.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/undo_window_survey.h"
#include "base/metrics.h"
#include "base/result.h"
#include "meta/view/view.h"

namespace hamster::admin {

inline constexpr std::size_t kSurveyKeeps = 20;  // buckets, and as many quota limits

struct LargeBucket {
    std::string name;
    std::uint64_t bytes = 0;
    std::uint64_t objects = 0;
    std::uint64_t locked_bytes = 0;
};

// One limit of one quota.
struct QuotaUse {
    std::string_view of;  // bucket or user
    std::string name;
    std::string_view resource;  // bytes, objects or metadata
    std::uint64_t used = 0;
    std::uint64_t limit = 0;
    // 90 % or more. A limit of 0 is meant to be full, and never is "nearly full".
    [[nodiscard]] bool is_nearly_full() const { return limit > 0 && used >= limit - limit / 10; }
};

struct UsageSurvey {
    std::vector<LargeBucket> largest;  // by bytes; none is empty
    std::vector<QuotaUse> fullest;     // those that are nearly full come first
    std::uint64_t nearly_full = 0;     // counts all such limits, also those not in `fullest`
    std::uint64_t locked_bytes = 0;    // of all buckets
    bool is_counting = false;          // data from before an upgrade is being counted
    std::optional<std::uint64_t> saved_bytes;  // by compression; the caller adds it, if it is known
    // Of the protected buckets, which keep the old versions of recent days.
    UndoWindowSurvey undo_windows;  // the caller adds it
    // By name, for the largest buckets. The caller adds those that expect a write.
    std::map<std::string, std::uint64_t> last_writes_ms;
};

// Blocks: do not call it on an event loop.
Result<UsageSurvey> survey_usage(const meta::View& view);
// Fills in only `fullest` and `nearly_full`, and so reads no bucket that has no quota.
Result<UsageSurvey> survey_only_quotas(const meta::View& view);
// Registers gauges that show what `survey` holds at each scrape. It must outlive the last scrape.
void register_usage_gauges(base::Metrics* metrics, const UsageSurvey* survey);

std::string_view to_string(meta::QuotaOf of);

}  // namespace hamster::admin
