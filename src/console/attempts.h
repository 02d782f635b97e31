// Limits the attempts to sign in at one node. An address may try a number of times, and fewer times
// for one key; then it must wait between attempts. Somebody who guesses at a key locks nobody out
// at another address. Memory is bounded. Any thread; times come in as values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

namespace hamster::console {

class Attempts {
  public:
    struct Rate {
        std::uint64_t burst;
        std::uint64_t every_ms;
    };
    static constexpr Rate kOfAddress{60, 1000};  // all attempts
    static constexpr Rate kOfKey{5, 12'000};     // those that fail, from one address
    // Beyond so many, addresses share one allowance.
    static constexpr std::size_t kMaxKnown = 10'000;

    // Counts an attempt as failed. Not 0: it is refused instead, and may come again in so many ms.
    // `key` is empty if there is none.
    std::uint64_t begin(std::string_view address, std::string_view key, std::uint64_t now_ms);
    void succeed(std::string_view address, std::string_view key);

  private:
    std::uint64_t take(const std::string& name, Rate rate, std::uint64_t now_ms);

    std::mutex mutex_;
    std::map<std::string, std::uint64_t> whole_at_;  // when an allowance is whole again
    std::uint64_t swept_at_ms_ = 0;
};

}  // namespace hamster::console
