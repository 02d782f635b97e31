// Requests and bytes by bucket, for the metrics of one node. There are kPlaces series. A bucket
// gets a place when a reply proves that it exists; all other requests count under kOther.
//
// A place shows its series until the bucket has been idle for kIdle, or gone for kGone. Then it
// rests for kRest: the series is hidden, and goes on with its old counts if the bucket is used
// again. Only after that does another bucket get the place. So a series never goes down: it can
// start from 0 again only after every scraper has seen it end.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>

#include "base/metrics.h"
#include "runtime/world.h"

namespace hamster::s3 {

// What a reply says about its bucket.
enum class BucketIs : std::uint8_t { kNotKnown, kThere, kGone };

class BucketTraffic {
  public:
    static constexpr std::size_t kPlaces = 200;
    static constexpr std::string_view kOther = "(other)";  // no bucket can have this name
    static constexpr std::chrono::seconds kIdle = std::chrono::hours(1);
    static constexpr std::chrono::seconds kGone = std::chrono::minutes(2);  // for a last scrape
    static constexpr std::chrono::seconds kRest = std::chrono::minutes(5);
    // While all places are taken, a free one is looked for only so often.
    static constexpr std::chrono::seconds kSearchPause{10};

    // Both must outlive it, and `metrics` must not be asked after its end.
    BucketTraffic(base::Metrics* metrics, runtime::Clock* clock);

    // How one loop counts. It has its own copy of the names, so it takes a lock or allocates only
    // when a place gets a new bucket.
    class Tally {
      public:
        explicit Tally(BucketTraffic* traffic) : traffic_(traffic) {}
        void count(const std::string& bucket, BucketIs bucket_is, runtime::Time now,
                   std::uint64_t bytes_in, std::uint64_t bytes_out);

      private:
        // kPlaces: it has none.
        std::size_t place_of(const std::string& bucket);

        BucketTraffic* traffic_;
        std::uint64_t edition_ = 0;
        std::unordered_map<std::string, std::size_t> places_;  // only looked up
    };

  private:
    struct alignas(64) Place {  // a cache line of its own
        std::atomic<std::uint64_t> requests{0};
        std::atomic<std::uint64_t> bytes_in{0};
        std::atomic<std::uint64_t> bytes_out{0};
        std::atomic<std::int64_t> shown_until_s{0};
    };
    // kPlaces: none is free.
    std::size_t give_place(const std::string& bucket, std::int64_t now_s);
    base::Collector collector_of(std::atomic<std::uint64_t> Place::* count);

    runtime::Clock* clock_;
    std::array<Place, kPlaces + 1> places_;  // the last one is kOther's
    std::atomic<std::uint64_t> edition_{0};  // grows with each change of `names_`
    std::atomic<std::int64_t> next_search_s_{INT64_MIN};
    std::mutex mutex_;                        // for `names_`
    std::array<std::string, kPlaces> names_;  // empty: the place was never used
};

}  // namespace hamster::s3
