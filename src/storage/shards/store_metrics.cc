#include "shards/store_metrics.h"

namespace hamster::shards {

StoreMetrics::StoreMetrics(base::Metrics* metrics)
    : written_(metrics->counter("hamster_shards_written_bytes_total",
                                "Bytes written durably to segments, padding included")),
      groups_(metrics->counter("hamster_shards_group_writes_total",
                               "Durable grouped writes of small shards to segments")),
      grouped_(metrics->counter("hamster_shards_group_records_total",
                                "Records in the grouped writes to segments")),
      corrupt_total_(metrics->counter("hamster_shards_corrupt_slices_total",
                                      "Slices that failed verification when read")),
      poisoned_(metrics->counter("hamster_shards_poisoned_segments_total",
                                 "Segments sealed because a write to them failed")),
      opened_(metrics->counter("hamster_shards_segment_opens_total",
                               "Times that a closed segment file was opened")),
      sync_(metrics->histogram("hamster_shards_sync_seconds",
                               "Time until a write to a segment was durable")),
      live_gauge_(metrics->gauge("hamster_shards_live_bytes", "Bytes of indexed shards")),
      disk_gauge_(metrics->gauge("hamster_shards_disk_bytes", "Bytes allocated by segments")),
      garbage_gauge_(
          metrics->gauge("hamster_shards_garbage_bytes",
                         "Allocated bytes that no shard uses, including preallocated space")),
      segments_gauge_(metrics->gauge("hamster_shards_segments", "Segment files")),
      open_gauge_(metrics->gauge("hamster_shards_open_segments", "Segment files that are open")),
      shards_gauge_(metrics->gauge("hamster_shards_shards", "Indexed shards")) {}

void StoreMetrics::wrote(std::uint64_t bytes, std::uint64_t micros, std::uint64_t records) {
    written_.add(bytes);
    sync_.observe_us(micros);
    if (records == 0) return;
    groups_.add();
    grouped_.add(records);
}

void StoreMetrics::corrupt_slice() {
    corrupt_total_.add();
    ++corrupt_;
}

void StoreMetrics::corrupt_slice_at(const base::BlobId& blob, std::uint32_t segment,
                                    std::uint32_t offset) {
    // These take less than a megabyte. Any further place is counted at each read.
    constexpr std::size_t kMostRemembered = 10'000;
    const std::scoped_lock lock(counted_mutex_);
    if (counted_.contains({blob, segment, offset})) return;
    if (counted_.size() < kMostRemembered) counted_.emplace(blob, segment, offset);
    corrupt_slice();
}

void StoreMetrics::poisoned_segment() {
    poisoned_.add();
    ++failed_writes_;
}

void StoreMetrics::publish() {
    const Stats now = stats();
    const auto garbage = static_cast<std::int64_t>(now.disk_bytes - now.live_bytes);
    live_gauge_.set(static_cast<std::int64_t>(now.live_bytes));
    disk_gauge_.set(static_cast<std::int64_t>(now.disk_bytes));
    garbage_gauge_.set(garbage < 0 ? 0 : garbage);
    segments_gauge_.set(static_cast<std::int64_t>(now.segments));
    shards_gauge_.set(static_cast<std::int64_t>(now.shards));
}

void StoreMetrics::withdraw() {
    for (Part* part : {&live_gauge_, &disk_gauge_, &garbage_gauge_, &segments_gauge_, &open_gauge_,
                       &shards_gauge_}) {
        part->withdraw();
    }
}

Stats StoreMetrics::stats() const {
    Stats stats;
    stats.shards = shards_;
    stats.live_bytes = live_;
    stats.disk_bytes = disk_;
    stats.segments = segments_;
    stats.corrupt_slices = corrupt_;
    stats.failed_writes = failed_writes_;
    stats.compacted_bytes = compacted_;
    return stats;
}

}  // namespace hamster::shards
