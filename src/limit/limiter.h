// Decides which requests of a node work, wait or are refused (docs/adr/0032). Pure: the caller
// brings the time, and a lock if it has several threads.
//
// A request works in turns: one if it is small, one for each MiB if it is large. A turn needs a
// place in its class. Invariants:
// - A request that has had a turn is admitted. It may wait for the next one, but is never refused.
// - A slow client does not keep a place, and its time is not part of any sample.
// - Every queued ticket comes out of take_decided() once, if tick() is called while any is queued.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "limit/adaptive_limit.h"
#include "limit/delay_watch.h"
#include "limit/fair_queue.h"
#include "limit/ticket.h"

namespace hamster::limit {

// A turn keeps its place for so long in all while it waits for its client. Without that, a burst of
// requests whose bodies are still on their way would all be admitted.
inline constexpr Us kClientGrace = 20 * kMillisecond;
// How often tick() is wanted.
inline constexpr Us kTick = 10 * kMillisecond;
// On a crowded node, a user who has so many admitted requests gets no further ones.
inline constexpr std::uint32_t kCrowdedShare = 32;

// With so much of the memory for bodies in use, the node is crowded for large requests.
inline constexpr double kCrowdedMemory = 7.0 / 8;
// Then no large request is admitted. It would wait for memory while it keeps a place from the
// requests that are about to free some.
inline constexpr double kFullMemory = 31.0 / 32;

struct Options {
    // Off: no limits and no queues. A request is refused at once when `crowd` are admitted.
    bool is_on = true;
    std::optional<Range> range = {};  // for every class; else each has its own
    // The node is crowded with so many admitted requests, slow ones included. It takes a quarter
    // more, for the users who have few.
    std::uint32_t crowd = 1024;
};

// What the limiter is told with each call.
struct Moment {
    Us now = 0;
    double memory_used = 0;  // of the memory for bodies, from 0 to 1
};

class Limiter {
  public:
    struct Figures {
        std::uint32_t limit = 0;
        std::size_t working = 0;
        std::size_t queued = 0;
    };

    explicit Limiter(Options options);

    // Asks for a turn. The ticket is then working, queued or refused.
    void enter(Ticket* ticket, Moment moment);
    // The same without waiting: false, and nothing has changed, unless it is working.
    bool try_enter(Ticket* ticket, Moment moment);
    // Gives the place back. The ticket stays admitted, and may enter again, also in another class.
    void end_turn(Ticket* ticket, Moment moment);
    // The request is over, or starts anew in another class. Not while it is queued.
    void leave(Ticket* ticket, Moment moment);
    // A working ticket waits for a client that has used up its grace; and that wait is over.
    void go_away(Ticket* ticket, Moment moment);
    void come_back(Ticket* ticket);
    // Takes the places of slow clients, and refuses what has waited too long.
    void tick(Moment moment);
    // The tickets that were queued, and are now working or refused.
    std::vector<Ticket*> take_decided() { return std::exchange(decided_, {}); }

    [[nodiscard]] Figures figures(Class work) const;
    [[nodiscard]] std::uint32_t admitted() const { return admitted_; }
    // Until when the node counts as overloaded, unless something else happens.
    [[nodiscard]] Us overloaded_until() const { return overloaded_until_; }
    // For how long requests have been refused, with no long pause; 0: they are not.
    [[nodiscard]] Us shedding_for(Us now) const;
    // For a node that repairs. If its repair `disturbs`, the next turns are not taken for normal.
    // All zero: there are no clients, or too few to know what is normal.
    Delays delays(bool disturbs, Us now);

  private:
    // A number for each user. Only those above 0 take memory.
    class PerUser {
      public:
        [[nodiscard]] std::uint32_t of(std::uint64_t user) const {
            const auto found = counts_.find(user);
            return found == counts_.end() ? 0 : found->second;
        }
        void add(std::uint64_t user) { ++counts_[user]; }
        void remove(std::uint64_t user);

      private:
        std::map<std::uint64_t, std::uint32_t> counts_;
    };
    struct Lane {
        AdaptiveLimit limit;
        FairQueue queue = {};
        std::vector<Ticket*> working = {};
        PerUser working_of = {};
    };

    Lane& lane_of(Class work) { return lanes_[std::to_underlying(work)]; }
    [[nodiscard]] bool has_place(const Lane& lane, std::uint64_t user) const;
    [[nodiscard]] bool may_admit(Class work, std::uint64_t user, Moment moment) const;
    void begin_turn(Ticket* ticket, Us now);
    void take_place(Ticket* ticket);
    void give_place(Ticket* ticket);
    void measure(const Ticket& ticket, Us now);
    void refuse(Ticket* ticket, Us now);
    void free_slow_places(Lane* lane, Us now);
    void serve_queue(Class work, Moment moment);

    Options options_;
    std::vector<Lane> lanes_;  // by class
    std::uint32_t admitted_ = 0;
    PerUser admitted_of_;
    std::vector<Ticket*> decided_;
    DelayWatch small_turns_;
    DelayWatch large_turns_;
    Us disturbed_until_ = 0;
    Us ticked_at_ = 0;
    Us overloaded_until_ = 0;
    Us first_refusal_at_ = 0;
    std::optional<Us> last_refusal_at_;
};

}  // namespace hamster::limit
