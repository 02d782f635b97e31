#include "feed/webhooks/window.h"

#include <utility>

#include "base/assert.h"

namespace hamster::feed {

void EventWindow::add(WebhookEvent event) {
    const std::uint64_t sequence = event.sequence;
    HAMSTER_ASSERT(sequence > last_added_, sequence);
    const std::uint64_t follows = std::exchange(last_added_, sequence);
    if (event.body && event.body->empty()) return;
    std::deque<std::uint64_t>& open = open_by_key_[event.key];
    if (open.empty()) unrefused_.insert(sequence);
    open.push_back(sequence);
    slots_.emplace(sequence, Slot{.event = std::move(event), .follows = follows});
}

const WebhookEvent* EventWindow::take_oldest(runtime::Time now) {
    for (const std::uint64_t sequence : refused_) {
        if (!unrefused_.empty() && *unrefused_.begin() < sequence) break;
        if (now >= slots_.at(sequence).due) return give_out(sequence);
    }
    return take_unrefused();
}

const WebhookEvent* EventWindow::take_unrefused() {
    return unrefused_.empty() ? nullptr : give_out(*unrefused_.begin());
}

const WebhookEvent* EventWindow::take_refused(runtime::Time now) {
    const Slot* first = nullptr;
    for (const std::uint64_t sequence : refused_) {
        const Slot& slot = slots_.at(sequence);
        if (first == nullptr || slot.due < first->due) first = &slot;
    }
    return first != nullptr && now >= first->due ? give_out(first->event.sequence) : nullptr;
}

void EventWindow::note_arrived(std::uint64_t sequence) {
    hand_back(sequence);
    finish(sequence);
}

void EventWindow::note_failed(std::uint64_t sequence, std::string error) {
    Slot& slot = hand_back(sequence);
    slot.error = std::move(error);
    with_error_.insert(sequence);
    (slot.refusals > 0 ? refused_ : unrefused_).insert(sequence);
}

void EventWindow::note_refused(std::uint64_t sequence, std::string error, runtime::Time due) {
    Slot& slot = slots_.at(sequence);
    ++slot.refusals;
    slot.due = due;
    note_failed(sequence, std::move(error));
}

void EventWindow::forgive() {
    for (const std::uint64_t sequence : refused_) slots_.at(sequence).due = {};
    with_error_.clear();
}

void EventWindow::give_up_to(std::uint64_t sequence) {
    for (auto at = slots_.begin(); at != slots_.end() && at->first <= sequence;) {
        const Slot& slot = (at++)->second;
        if (!slot.is_taken) finish(slot.event.sequence);
    }
}

std::uint64_t EventWindow::done_to() const {
    return slots_.empty() ? last_added_ : slots_.begin()->second.follows;
}

bool EventWindow::is_oldest(std::uint64_t sequence) const {
    return !slots_.empty() && slots_.begin()->first == sequence;
}

std::uint64_t EventWindow::refusals(std::uint64_t sequence) const {
    return slots_.at(sequence).refusals;
}

std::string_view EventWindow::error() const {
    if (with_error_.empty()) return {};
    return slots_.at(*with_error_.begin()).error;
}

const WebhookEvent* EventWindow::give_out(std::uint64_t sequence) {
    Slot& slot = slots_.at(sequence);
    HAMSTER_ASSERT(!slot.is_taken, sequence);
    HAMSTER_ASSERT(open_by_key_.at(slot.event.key).front() == sequence);
    unrefused_.erase(sequence);
    refused_.erase(sequence);
    slot.is_taken = true;
    ++taken_;
    return &slot.event;
}

EventWindow::Slot& EventWindow::hand_back(std::uint64_t sequence) {
    Slot& slot = slots_.at(sequence);
    HAMSTER_ASSERT(slot.is_taken, sequence);
    slot.is_taken = false;
    --taken_;
    return slot;
}

void EventWindow::finish(std::uint64_t sequence) {
    const auto open = open_by_key_.find(slots_.at(sequence).event.key);
    const bool was_first = open->second.front() == sequence;
    std::erase(open->second, sequence);
    if (open->second.empty()) {
        open_by_key_.erase(open);
    } else if (was_first) {
        unrefused_.insert(open->second.front());
    }
    unrefused_.erase(sequence);
    refused_.erase(sequence);
    with_error_.erase(sequence);
    slots_.erase(sequence);
}

}  // namespace hamster::feed
