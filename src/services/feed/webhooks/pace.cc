#include "feed/webhooks/pace.h"

#include <algorithm>

#include "base/assert.h"

namespace hamster::feed {

std::uint64_t RequestPace::begin() {
    ++under_way_;
    return round_;
}

void RequestPace::succeed(std::uint64_t round) {
    HAMSTER_ASSERT(under_way_ > 0);
    --under_way_;
    if (round != round_) return;
    end_back_off();
    width_ = std::min(width_ + 1, most_at_once_);
}

void RequestPace::fail(std::uint64_t round, runtime::Time now, runtime::Random* random) {
    HAMSTER_ASSERT(under_way_ > 0);
    --under_way_;
    if (round != round_) return;
    ++round_;
    narrow();
    retry_at_ = now + backoff_.after(++failures_, random);
}

void RequestPace::end_back_off() {
    failures_ = 0;
    retry_at_ = {};
}

}  // namespace hamster::feed
