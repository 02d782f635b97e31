#include "feed/webhooks/window.h"

#include <utility>

#include "base/assert.h"

namespace hamster::feed {

void EventWindow::add(WebhookEvent event) {
    const std::uint64_t sequence = event.sequence;
    HAMSTER_ASSERT(sequence > (slots_.empty() ? done_to_ : slots_.rbegin()->first), sequence);
    const bool needs_request = !event.body || !event.body->empty();
    if (needs_request) {
        std::deque<std::uint64_t>& open = open_by_key_[event.key];
        if (open.empty()) ready_.insert(sequence);
        open.push_back(sequence);
    }
    slots_.emplace(sequence, Slot{std::move(event), needs_request ? State::kWaits : State::kDone});
    slide();
}

const WebhookEvent* EventWindow::take() {
    if (ready_.empty()) return nullptr;
    Slot& slot = slots_.at(*ready_.begin());
    ready_.erase(ready_.begin());
    HAMSTER_ASSERT(slot.state == State::kWaits);
    HAMSTER_ASSERT(open_by_key_.at(slot.event.key).front() == slot.event.sequence);
    slot.state = State::kTaken;
    ++taken_;
    return &slot.event;
}

void EventWindow::note_arrived(std::uint64_t sequence) {
    finish(&hand_back(sequence));
    slide();
}

void EventWindow::note_failed(std::uint64_t sequence) {
    hand_back(sequence);
    ready_.insert(sequence);
}

void EventWindow::give_up_to(std::uint64_t sequence) {
    for (auto at = slots_.begin(); at != slots_.end() && at->first <= sequence; ++at) {
        if (at->second.state == State::kWaits) finish(&at->second);
    }
    slide();
}

EventWindow::Slot& EventWindow::hand_back(std::uint64_t sequence) {
    Slot& slot = slots_.at(sequence);
    HAMSTER_ASSERT(slot.state == State::kTaken, sequence);
    slot.state = State::kWaits;
    --taken_;
    return slot;
}

void EventWindow::finish(Slot* slot) {
    const std::uint64_t sequence = slot->event.sequence;
    slot->state = State::kDone;
    ready_.erase(sequence);
    const auto open = open_by_key_.find(slot->event.key);
    const bool was_first = open->second.front() == sequence;
    std::erase(open->second, sequence);
    if (open->second.empty()) {
        open_by_key_.erase(open);
    } else if (was_first) {
        ready_.insert(open->second.front());
    }
}

void EventWindow::slide() {
    while (!slots_.empty() && slots_.begin()->second.state == State::kDone) {
        done_to_ = slots_.begin()->first;
        slots_.erase(slots_.begin());
    }
}

}  // namespace hamster::feed
