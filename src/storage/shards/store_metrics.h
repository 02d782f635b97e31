// The metrics of one disk's shard store. It keeps the store's own totals for Store::stats(), and
// adds them to the gauges that all stores of the node share. The store's event loop writes them,
// except that any loop may count a corrupt slice. Any loop may read them.
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <set>
#include <tuple>

#include "base/metrics.h"
#include "shards/store.h"

namespace hamster::shards {

class StoreMetrics {
  public:
    explicit StoreMetrics(base::Metrics* metrics);

    // Counts one durable write of `records` records.
    void wrote(std::uint64_t bytes, std::uint64_t micros, std::uint64_t records);
    void wrote_unsynced(std::uint64_t bytes) { written_.add(bytes); }
    void compacted(std::uint64_t bytes) { compacted_ += bytes; }
    void corrupt_slice();
    // Counts the record at this place only once, however often it is read.
    void corrupt_slice_at(const base::BlobId& blob, std::uint32_t segment, std::uint32_t offset);
    // Counts a segment file that takes no more writes because one has failed.
    void poisoned_segment();
    void opened_segment() { opened_.add(); }  // one that was closed
    void set_open_segments(std::size_t n) { open_gauge_.set(static_cast<std::int64_t>(n)); }

    void add_shards(std::int64_t n) { shards_ += static_cast<std::uint64_t>(n); }
    void add_live(std::int64_t n) { live_ += static_cast<std::uint64_t>(n); }
    void add_disk(std::int64_t n) { disk_ += static_cast<std::uint64_t>(n); }
    void add_segments(std::int64_t n) { segments_ += static_cast<std::uint64_t>(n); }
    // Copies the sums above to the gauges.
    void publish();
    [[nodiscard]] Stats stats() const;
    // Takes this store out of the gauges, for good.
    void withdraw();

  private:
    // What this store adds to a gauge of all stores of the node.
    class Part {
      public:
        explicit Part(base::Gauge& sum) : sum_(&sum) {}
        void set(std::int64_t value) {
            if (sum_ != nullptr) sum_->add(value - std::exchange(value_, value));
        }
        void withdraw() {
            set(0);
            sum_ = nullptr;
        }

      private:
        base::Gauge* sum_;
        std::int64_t value_ = 0;
    };

    base::Counter& written_;
    base::Counter& groups_;
    base::Counter& grouped_;
    base::Counter& corrupt_total_;
    base::Counter& poisoned_;
    base::Counter& opened_;
    base::Histogram& sync_;
    Part live_gauge_;
    Part disk_gauge_;
    Part garbage_gauge_;
    Part segments_gauge_;
    Part open_gauge_;
    Part shards_gauge_;
    std::atomic<std::uint64_t> shards_{0};
    std::atomic<std::uint64_t> live_{0};
    std::atomic<std::uint64_t> disk_{0};
    std::atomic<std::uint64_t> segments_{0};
    std::atomic<std::uint64_t> corrupt_{0};
    std::atomic<std::uint64_t> failed_writes_{0};
    std::atomic<std::uint64_t> compacted_{0};
    std::mutex counted_mutex_;
    std::set<std::tuple<base::BlobId, std::uint32_t, std::uint32_t>> counted_;
};

}  // namespace hamster::shards
