// Limits the concurrency of requests to a webhook's receiver, like TCP's slow start. It begins with
// one request at a time, and each success allows one more, up to a maximum. After a failure it
// falls back to one request for each backoff interval. WebhookSender has one for first attempts and
// one for retries. No I/O.
#pragma once

#include <cstddef>
#include <cstdint>

#include "jobs/backoff.h"

namespace hamster::feed {

class RequestPace {
  public:
    RequestPace(std::size_t most_at_once, jobs::Backoff backoff)
        : most_at_once_(most_at_once), backoff_(backoff) {}

    // Whether another request may begin.
    [[nodiscard]] bool has_room(runtime::Time now) const {
        return under_way_ < width_ && now >= retry_at_;
    }
    // Returns the request's round, which must be passed to succeed() or fail(). A failure ends its
    // round, so requests that fail together count only once.
    std::uint64_t begin();
    void succeed(std::uint64_t round);
    void fail(std::uint64_t round, runtime::Time now, runtime::Random* random);

    void end_back_off();
    // Falls back to one request at a time, without a backoff.
    void narrow() { width_ = 1; }
    [[nodiscard]] std::uint32_t failures() const { return failures_; }

  private:
    std::size_t most_at_once_;
    jobs::Backoff backoff_;
    // The number of requests that may be under way at once.
    std::size_t width_ = 1;
    std::size_t under_way_ = 0;
    std::uint64_t round_ = 0;
    std::uint32_t failures_ = 0;  // rounds that have failed in a row
    runtime::Time retry_at_;
};

}  // namespace hamster::feed
