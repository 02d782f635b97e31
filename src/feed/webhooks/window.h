// The events of one webhook that were read from the feed, and have not arrived yet. Pure.
//
// Invariants: an event is given out only when all earlier ones of its key are done, and done_to()
// never passes an event that is not done. An event that is done takes no room.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "base/result.h"
#include "runtime/world.h"

namespace hamster::feed {

struct WebhookEvent {
    std::uint64_t sequence = 0;
    std::string key = {};           // with its bucket
    Result<std::string> body = {};  // empty: it needs no request
    bool is_test = false;
};

class EventWindow {
  public:
    // Sequences rise.
    void add(WebhookEvent event);
    // Each gives out one that may be sent; null: none. It is valid until it is handed back.
    const WebhookEvent* take_oldest(runtime::Time now);
    const WebhookEvent* take_unrefused();                 // the oldest of these
    const WebhookEvent* take_refused(runtime::Time now);  // the one that is due for longest
    // These hand it back. One that is refused is not given out before `due`.
    void note_arrived(std::uint64_t sequence);
    void note_failed(std::uint64_t sequence, std::string error);
    void note_refused(std::uint64_t sequence, std::string error, runtime::Time due);
    // All are due, and none has an error.
    void forgive();
    // Those up to this sequence are done, except the ones that are taken.
    void give_up_to(std::uint64_t sequence);

    // All events up to this one are done; 0: none is.
    [[nodiscard]] std::uint64_t done_to() const;
    // Of those that are not done.
    [[nodiscard]] std::size_t size() const { return slots_.size(); }
    [[nodiscard]] std::size_t taken() const { return taken_; }
    [[nodiscard]] bool is_oldest(std::uint64_t sequence) const;
    [[nodiscard]] std::uint64_t refusals(std::uint64_t sequence) const;
    // Of the oldest one that has failed; empty: none has.
    [[nodiscard]] std::string_view error() const;

  private:
    struct Slot {
        WebhookEvent event = {};
        std::uint64_t follows = 0;  // the event that was added before it
        bool is_taken = false;
        std::uint64_t refusals = 0;
        runtime::Time due = {};
        std::string error = {};
    };
    const WebhookEvent* give_out(std::uint64_t sequence);
    Slot& hand_back(std::uint64_t sequence);
    void finish(std::uint64_t sequence);

    std::map<std::uint64_t, Slot> slots_;
    std::map<std::string, std::deque<std::uint64_t>> open_by_key_;  // none is empty
    // Those that are first there, and not taken, are in one of these two.
    std::set<std::uint64_t> unrefused_;
    std::set<std::uint64_t> refused_;
    std::set<std::uint64_t> with_error_;
    std::uint64_t last_added_ = 0;
    std::size_t taken_ = 0;
};

}  // namespace hamster::feed
