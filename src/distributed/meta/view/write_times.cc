#include "meta/view/write_times.h"

#include <algorithm>
#include <string>

#include "meta/schema/expected_write.h"
#include "meta/view/view_rows.h"

namespace hamster::meta {

Result<WriteTimes> write_times_of(const View& view, const BucketId& bucket,
                                  const proto::BucketCounters& counters) {
    WriteTimes times;
    if (counters.written_ms() != 0) {
        times.last_ms = view.display_date_of_stamp(counters.written_ms());
    }
    if (counters.expected_since_ms() == 0) return times;
    TRY_ASSIGN(const auto setting, view.setting(bucket, proto::BucketSetting::kExpectedWrite));
    if (setting) times.every_s = setting->expected_write().every_s();
    times.waits_since_ms =
        view.display_date_of_stamp(std::max(counters.written_ms(), counters.expected_since_ms()));
    return times;
}

Result<void> visit_expected_writes(
    const View& view, const std::function<void(const BucketId&, const WriteTimes&)>& visit) {
    const std::string all = expected_write_rows();
    return each(view.rows(), all, after_prefix(all), SIZE_MAX,
                [&](std::string_view row, std::string_view /*value*/) -> Result<void> {
                    const auto bucket = BucketId::from_bytes(row.substr(all.size()));
                    if (!bucket) return corrupt_view_row(row);
                    TRY_ASSIGN(const proto::BucketCounters counters, view.counters(*bucket));
                    TRY_ASSIGN(const WriteTimes times, write_times_of(view, *bucket, counters));
                    visit(*bucket, times);
                    return {};
                });
}

}  // namespace hamster::meta
