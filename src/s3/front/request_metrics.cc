#include "s3/front/request_metrics.h"

#include <string>

#include "s3/front/operations.h"

namespace hamster::s3 {

RequestMetrics::RequestMetrics(base::Metrics* metrics)
    : metrics_(metrics),
      in_flight_(metrics->gauge("hamster_s3_requests_in_flight", "Requests being executed.")),
      connections_(metrics->gauge("hamster_s3_connections", "Open client connections.")),
      bytes_in_(
          metrics->counter("hamster_s3_received_bytes_total", "Bytes of request bodies received.")),
      bytes_out_(metrics->counter("hamster_s3_sent_bytes_total",
                                  "Bytes of replies sent, heads included.")),
      rows_(all_operations().size() + 1) {}

base::Counter& RequestMetrics::requests(PerOperation& row, std::string_view name, int status) {
    for (const PerStatus& known : row.statuses) {
        if (known.status == status) return *known.requests;
    }
    base::Counter& counter = metrics_->counter(
        "hamster_s3_requests_total", "Requests answered, by operation and status code.",
        {{"operation", std::string(name)}, {"code", std::to_string(status)}});
    row.statuses.push_back({status, &counter});
    return counter;
}

void RequestMetrics::finished(const Operation* operation, int status, std::uint64_t duration_us,
                              std::uint64_t bytes_in, std::uint64_t bytes_out) {
    const std::string_view name = operation != nullptr ? operation->name : "Unknown";
    PerOperation& row =
        operation != nullptr
            ? rows_.at(static_cast<std::size_t>(operation - all_operations().data()))
            : rows_.back();
    if (row.duration == nullptr) {
        row.duration = &metrics_->histogram("hamster_s3_request_duration_seconds",
                                            "From the end of the head to the end of the reply.",
                                            {{"operation", std::string(name)}});
    }
    requests(row, name, status).add();
    row.duration->observe_us(duration_us);
    bytes_in_.add(bytes_in);
    bytes_out_.add(bytes_out);
}

}  // namespace hamster::s3
