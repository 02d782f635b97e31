// The requests of one class that wait for a place. Each user has a line, and the lines are served
// in turns, so a user who sends more does not get more. A request that was admitted before, and
// waits for its next turn, is never refused. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <vector>

#include "limit/ticket.h"

namespace hamster::limit {

// A new request is refused when it has waited so long, and more than kShortLine new ones wait in
// its line. Three tries of an SDK then last through a burst of more than ten seconds.
inline constexpr Us kQueueWait = 3 * kSecond;
// Clients at their defaults have fewer requests under way. They rather wait, also for an election.
inline constexpr std::size_t kShortLine = 64;
// In a short line. SDKs give up after 30 s or more.
inline constexpr Us kLongestQueueWait = 20 * kSecond;
// In a long line, for a request that is sending. Its refusal costs a body and a connection, and
// brings the next body; while it waits, TCP holds its client back.
inline constexpr Us kSendingQueueWait = 10 * kSecond;
// New requests in one line; more are refused at once. Not those that are sending: the places for
// connections bound them.
inline constexpr std::size_t kLongestLine = 2048;

class FairQueue {
  public:
    // What the limiter allows a user now.
    enum class Allowed : std::uint8_t { kNothing, kAdmitted, kAll };

    [[nodiscard]] bool empty() const { return size_ == 0; }
    [[nodiscard]] std::size_t size() const { return size_; }

    // False when the line is too long. `ticket->since` is the time now.
    [[nodiscard]] bool push(Ticket* ticket);
    // From the next line that may go on; null when none may.
    Ticket* pop(const std::function<Allowed(std::uint64_t user)>& allowed);
    // Takes out the requests that have waited too long.
    std::vector<Ticket*> take_overdue(Us now);

  private:
    // In the order in which they are served.
    struct Line {
        std::deque<Ticket*> admitted;
        std::deque<Ticket*> retries;
        std::deque<Ticket*> fresh;
        std::uint64_t turns_since_new_one = 0;
        std::size_t sending = 0;  // of the new ones

        [[nodiscard]] std::size_t new_ones() const { return retries.size() + fresh.size(); }
        [[nodiscard]] bool empty() const { return admitted.empty() && new_ones() == 0; }
        Ticket* pop(Allowed allowed);
        Ticket* take_new(std::deque<Ticket*>* tickets);
        [[nodiscard]] Us longest_wait(const Ticket& ticket) const;
    };

    std::map<std::uint64_t, Line> lines_;  // by user; none is empty
    std::uint64_t last_served_ = 0;
    std::size_t size_ = 0;
};

}  // namespace hamster::limit
