// The metrics of S3 requests, by operation and status. Each I/O loop has its own RequestMetrics,
// which registers a series once and then counts without locks.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/metrics.h"

namespace hamster::s3 {

struct Operation;

class RequestMetrics {
  public:
    explicit RequestMetrics(base::Metrics* metrics);

    // `operation` null: refused before it had one.
    void finished(const Operation* operation, int status, std::uint64_t duration_us,
                  std::uint64_t bytes_in, std::uint64_t bytes_out);
    // Shared by all loops of the node, so their values bound the whole node.
    base::Gauge& in_flight() { return in_flight_; }
    base::Gauge& connections() { return connections_; }

  private:
    struct PerStatus {
        int status;
        base::Counter* requests;
    };
    struct PerOperation {
        base::Histogram* duration = nullptr;
        std::vector<PerStatus> statuses;  // few; found by a linear scan
    };
    base::Counter& requests(PerOperation& row, std::string_view name, int status);

    base::Metrics* metrics_;
    base::Gauge& in_flight_;
    base::Gauge& connections_;
    base::Counter& bytes_in_;
    base::Counter& bytes_out_;
    std::vector<PerOperation> rows_;  // as in all_operations(); one more for "Unknown"
};

}  // namespace hamster::s3
