// A ticket is what the limiter knows of one request. All times in this room are microseconds of a
// clock that never goes back; they come in as values.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

namespace hamster::limit {

using Us = std::int64_t;
inline constexpr Us kMillisecond = 1000;
inline constexpr Us kSecond = 1000 * kMillisecond;
inline constexpr Us kNever = INT64_MAX;

// Each class of work has a limit and a queue of its own.
enum class Class : std::uint8_t {
    kSmallRead,
    kLargeRead,
    kSmallWrite,
    kLargeWrite,
    kListing,
    kControl,
};
inline constexpr std::array kClasses{Class::kSmallRead,  Class::kLargeRead, Class::kSmallWrite,
                                     Class::kLargeWrite, Class::kListing,   Class::kControl};

constexpr std::string_view name_of(Class work) {
    constexpr std::array<std::string_view, kClasses.size()> kNames{
        "small_read", "large_read", "small_write", "large_write", "listing", "control"};
    return kNames[std::to_underlying(work)];
}

constexpr bool is_large(Class work) {
    return work == Class::kLargeRead || work == Class::kLargeWrite;
}

struct Ticket {
    enum class State : std::uint8_t {
        kOutside,  // before enter(), after leave(), and between two turns
        kQueued,
        kWorking,  // it has a place
        kAway,     // its client is slow, so its place went to another request
        kRefused,
    };

    // Set by the caller before enter().
    std::uint64_t user = 0;  // a hash of who asks
    Class work = Class::kControl;
    bool is_retry = false;    // its client says that it has tried before
    bool is_sending = false;  // a long body is on its way unasked: a refusal wastes it

    // The rest belongs to the limiter.
    State state = State::kOutside;
    bool is_admitted = false;  // from its first turn until leave(): it is never refused
    Us since = 0;              // when it was queued, or when its turn began
    std::size_t place = 0;     // its index among the working tickets

    // The request's own thread changes these without the limiter's lock.
    Us client_wait = 0;                 // in this turn
    std::atomic<Us> away_from{kNever};  // if it still waits for its client then, it is away
};

}  // namespace hamster::limit
