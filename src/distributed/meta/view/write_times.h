// Queries about when buckets last got an object, and whether the next one is overdue. All times
// here are dates (schema/date_map.h). Any thread.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "base/result.h"
#include "meta/view/view.h"

namespace hamster::meta {

struct WriteTimes {
    // Absent if no object was stored since the cluster has reached kRecordsLastWriteFrom.
    std::optional<std::uint64_t> last_ms{};
    std::uint64_t every_s = 0;  // how often the bucket expects a write; 0: it expects none
    // The last write, or when the bucket began to expect one if that was later.
    std::uint64_t waits_since_ms = 0;

    [[nodiscard]] std::uint64_t due_ms() const { return waits_since_ms + every_s * 1000; }
    [[nodiscard]] bool is_overdue(std::uint64_t now_ms) const {
        return every_s != 0 && now_ms > due_ms();
    }
};

// `counters` are those of `bucket`.
Result<WriteTimes> write_times_of(const View& view, const BucketId& bucket,
                                  const proto::BucketCounters& counters);

// Visits the buckets that expect a write, in id order, and reads no row of any other. Do not call
// it on an event loop.
Result<void> visit_expected_writes(
    const View& view, const std::function<void(const BucketId&, const WriteTimes&)>& visit);

}  // namespace hamster::meta
