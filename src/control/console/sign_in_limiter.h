// Rate-limits attempts to sign in to the console, on one node. Each client address has a token
// bucket for all its attempts, and a smaller one for its failed attempts with each access key.
// Because the limits are per address, somebody who guesses at a key does not lock out its owner at
// another address. Memory is bounded. Thread-safe; the caller passes in the time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

namespace hamster::console {

class SignInLimiter {
  public:
    struct Rate {
        std::uint64_t burst;
        std::uint64_t every_ms;
    };
    static constexpr Rate kOfAddress{60, 1000};  // all attempts
    static constexpr Rate kOfKey{5, 12'000};     // those that fail, from one address
    // Beyond so many token buckets, new addresses share a single one.
    static constexpr std::size_t kMaxKnown = 10'000;

    // Counts an attempt as failed, until succeed() is called. Returns 0 if it may proceed, or else
    // the milliseconds to wait. `key` is empty if the attempt names none.
    std::uint64_t begin(std::string_view address, std::string_view key, std::uint64_t now_ms);
    void succeed(std::string_view address, std::string_view key);

  private:
    std::uint64_t take(const std::string& name, Rate rate, std::uint64_t now_ms);

    std::mutex mutex_;
    std::map<std::string, std::uint64_t> whole_at_;  // when each token bucket is full again
    std::uint64_t swept_at_ms_ = 0;
};

}  // namespace hamster::console
