// The events of one webhook that were read from the feed, and may not have arrived yet. Pure.
//
// Invariants: an event is given out only when all earlier ones of its key are done, and done_to()
// never passes an event that is not done.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>

#include "base/result.h"

namespace hamster::feed {

struct WebhookEvent {
    std::uint64_t sequence = 0;
    std::string key = {};           // with its bucket
    Result<std::string> body = {};  // empty: it needs no request
};

class EventWindow {
  public:
    // Sequences rise.
    void add(WebhookEvent event);
    // The oldest one that may be sent now; null: none. It is valid until one of the next two.
    const WebhookEvent* take();
    void note_arrived(std::uint64_t sequence);
    void note_failed(std::uint64_t sequence);
    // Those up to this sequence are done, except the ones that are taken.
    void give_up_to(std::uint64_t sequence);

    // All events up to this one are done; 0: none is.
    [[nodiscard]] std::uint64_t done_to() const { return done_to_; }
    // Of those behind it.
    [[nodiscard]] std::size_t size() const { return slots_.size(); }
    [[nodiscard]] std::size_t taken() const { return taken_; }

  private:
    enum class State : std::uint8_t { kWaits, kTaken, kDone };
    struct Slot {
        WebhookEvent event;
        State state;
    };
    Slot& hand_back(std::uint64_t sequence);
    void finish(Slot* slot);
    void slide();

    std::map<std::uint64_t, Slot> slots_;
    std::map<std::string, std::deque<std::uint64_t>> open_by_key_;  // none is empty
    std::set<std::uint64_t> ready_;  // they wait, and are first there
    std::uint64_t done_to_ = 0;
    std::size_t taken_ = 0;
};

}  // namespace hamster::feed
