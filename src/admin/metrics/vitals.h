// What a node measures of itself: its place in Raft, stalls of RocksDB, descriptors, its clock,
// when its certificates end, and when its disk will be full. The metrics and the node's Health show
// the same values. Control loop.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "admin/metrics/disk_trend.h"
#include "base/metrics.h"
#include "kv/store.h"
#include "proto/cluster.pb.h"
#include "runtime/task.h"

namespace hamster::admin {

struct Backend;

class Vitals {
  public:
    // What Backend does not have. Pointers outlive the registry's last snapshot.
    struct Sources {
        const kv::Stalls* metadata_stalls = nullptr;
        const kv::Stalls* index_stalls = nullptr;
        std::function<std::uint64_t()> tls_end_ms;       // 0: no TLS
        std::uint64_t (*count_descriptors)() = nullptr;  // may block; null: not known
        std::uint64_t descriptor_limit = 0;
        std::uint64_t reserve_bytes = 0;  // of the disk: with less, the node is full
    };

    // `node` has its parts, and outlives this.
    Vitals(Backend* node, Sources sources);

    // To be called every few seconds.
    runtime::Task<void> measure();
    void fill_in(proto::Health* health) const;

  private:
    void collect_raft();
    void collect_stalls();
    void collect_times();
    void measure_clock();
    void measure_disks();
    // Of the disk that is full first.
    [[nodiscard]] std::optional<std::uint64_t> full_in_s() const;
    void measure_stalls();
    [[nodiscard]] std::optional<std::int64_t> clock_ahead_ms() const;

    struct Stalled {
        runtime::Time at;
        std::uint64_t total_us = 0;
    };

    Backend* node_;
    const Sources sources_;
    std::map<std::uint32_t, DiskTrend> disk_trends_;  // by the number of the disk
    std::uint64_t open_descriptors_ = 0;
    std::deque<std::int64_t> clock_ahead_ms_;  // the last readings
    std::deque<Stalled> stalled_;              // of the last minute
    std::string ca_;                           // DER
    std::uint64_t ca_end_ms_ = 0;              // of that one
};

}  // namespace hamster::admin
