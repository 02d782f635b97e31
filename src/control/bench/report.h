// The measurements of one run of the load generator (`hamster bench`): latencies, throughput,
// errors and CPU use. Each event loop fills a `Tally` of its own, and these are merged into the
// `Report`, which is printed as text or JSON. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "bench/histogram.h"
#include "bench/options.h"
#include "bench/request.h"

namespace hamster::bench {

// The counts and latencies of one event loop or, after merge(), of all.
struct Tally {
    std::array<Histogram, kOps> latency_us;  // of successes, by Op
    std::map<std::string, std::uint64_t> errors;
    std::string first_error;  // with what was asked
    std::uint64_t bytes = 0;  // of object content, either way
    std::uint64_t keys = 0;   // listed
    // With a warm-up: the successes during it, and those that finish after the duration. Only the
    // late ones count for latency, or the slowest requests would be missing. Neither count for a
    // rate.
    std::uint64_t early = 0;
    std::uint64_t late = 0;
    std::uint64_t hashed_meanwhile = 0;  // large bodies that were not hashed before the run

    void merge(const Tally& other);
    [[nodiscard]] Histogram latency() const;  // of all operations
    [[nodiscard]] std::uint64_t error_count() const;
};

struct ServerUse {
    std::uint64_t cpu_us = 0;  // during the run
    std::uint64_t rss_bytes = 0;
    std::uint64_t peak_bytes = 0;  // seen during the run
};

struct Report {
    Tally tally;
    std::uint64_t elapsed_us = 0;
    std::uint64_t own_cpu_us = 0;
    std::optional<ServerUse> server;
};

std::string report_text(const Options& options, const Report& report);
std::string report_json(const Options& options, const Report& report);

}  // namespace hamster::bench
