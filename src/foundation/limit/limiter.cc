#include "limit/limiter.h"

#include <algorithm>

#include "base/assert.h"

namespace hamster::limit {

namespace {

using State = Ticket::State;

// The signal for background work lasts so long after its cause.
constexpr Us kOverloadLasts = kSecond;
// Refusals that lie further apart are not the same overload.
constexpr Us kSheddingLasts = 10 * kSecond;
// A node that repairs asks each second, or more often.
constexpr Us kDisturbanceLasts = 2 * kSecond;

AdaptiveLimit first_limit(Class work, const Options& options) {
    const bool is_small = work == Class::kSmallRead || work == Class::kSmallWrite;
    if (is_small) return {options.range.value_or(Range{8, 1024}), 128};
    return {options.range.value_or(Range{is_large(work) ? 2U : 4U, 256}), 16};
}

}  // namespace

void Limiter::PerUser::remove(std::uint64_t user) {
    const auto found = counts_.find(user);
    HAMSTER_ASSERT(found != counts_.end(), user);
    if (--found->second == 0) counts_.erase(found);
}

Limiter::Limiter(Options options) : options_(options) {
    lanes_.reserve(kClasses.size());
    for (const Class work : kClasses) lanes_.push_back({first_limit(work, options_)});
}

// A user who holds no slot may exceed the limit by one, so as not to wait for another user's slow
// turns.
bool Limiter::has_place(const Lane& lane, std::uint64_t user) const {
    if (!options_.is_on || lane.working.size() < lane.limit.value()) return true;
    const std::uint32_t most = std::min(2 * lane.limit.value(), lane.limit.range().ceiling);
    return lane.working_of.of(user) == 0 && lane.working.size() < most;
}

bool Limiter::may_admit(Class work, std::uint64_t user, LoadSnapshot moment) const {
    if (!options_.is_on) return admitted_ < options_.crowd;
    if (admitted_ >= options_.crowd + options_.crowd / 4) return false;
    const double memory_used = is_large(work) ? moment.memory_used : 0;
    if (memory_used >= kFullMemory) return false;
    const bool is_crowded = admitted_ >= options_.crowd || memory_used >= kCrowdedMemory;
    return !is_crowded || admitted_of_.of(user) < kCrowdedShare;
}

void Limiter::take_slot(Ticket* ticket) {
    Lane& lane = lane_of(ticket->work);
    ticket->state = State::kWorking;
    ticket->place = lane.working.size();
    lane.working.push_back(ticket);
    lane.working_of.add(ticket->user);
    lane.limit.note_working(static_cast<std::uint32_t>(lane.working.size()));
}

void Limiter::release_slot(Ticket* ticket) {
    Lane& lane = lane_of(ticket->work);
    HAMSTER_ASSERT(ticket->place < lane.working.size() && lane.working[ticket->place] == ticket);
    lane.working[ticket->place] = lane.working.back();
    lane.working[ticket->place]->place = ticket->place;
    lane.working.pop_back();
    lane.working_of.remove(ticket->user);
}

void Limiter::begin_turn(Ticket* ticket, Us now) {
    if (!std::exchange(ticket->is_admitted, true)) {
        ++admitted_;
        admitted_of_.add(ticket->user);
    }
    ticket->since = now;
    ticket->client_wait = 0;
    take_slot(ticket);
}

void Limiter::refuse(Ticket* ticket, Us now) {
    HAMSTER_ASSERT(!ticket->is_admitted);
    ticket->state = State::kRefused;
    if (shedding_for(now) == 0) first_refusal_at_ = now;
    last_refusal_at_ = now;
    if (options_.is_on) overloaded_until_ = now + kOverloadLasts;
}

Us Limiter::shedding_for(Us now) const {
    if (!last_refusal_at_ || now - *last_refusal_at_ > kSheddingLasts) return 0;
    return std::max<Us>(now - first_refusal_at_, 1);
}

LatencyCounts Limiter::delays(bool disturbs, Us now) {
    if (disturbs) disturbed_until_ = now + kDisturbanceLasts;
    if (!small_turns_.has_clients(now) && !large_turns_.has_clients(now)) return {};
    const LatencyCounts small = small_turns_.delays();
    const LatencyCounts large = large_turns_.delays();
    return {small.turns + large.turns, small.late + large.late};
}

bool Limiter::try_enter(Ticket* ticket, LoadSnapshot moment) {
    HAMSTER_ASSERT(ticket->state == State::kOutside, std::to_underlying(ticket->state));
    const Lane& lane = lane_of(ticket->work);
    if (!lane.queue.empty() || !has_place(lane, ticket->user)) return false;
    if (!ticket->is_admitted && !may_admit(ticket->work, ticket->user, moment)) return false;
    begin_turn(ticket, moment.now);
    return true;
}

void Limiter::enter(Ticket* ticket, LoadSnapshot moment) {
    if (try_enter(ticket, moment)) return;
    ticket->since = moment.now;
    if (!options_.is_on || !lane_of(ticket->work).queue.push(ticket)) {
        refuse(ticket, moment.now);
        return;
    }
    ticket->state = State::kQueued;
    tick(moment);
    serve_queue(ticket->work, moment);
    std::erase(decided_, ticket);  // its caller sees that by itself
}

void Limiter::serve_queue(Class work, LoadSnapshot moment) {
    Lane& lane = lane_of(work);
    if (lane.queue.empty()) return;
    const std::function<FairQueue::Allowed(std::uint64_t)> allowed = [&](std::uint64_t user) {
        if (!has_place(lane, user)) return FairQueue::Allowed::kNothing;
        return may_admit(work, user, moment) ? FairQueue::Allowed::kAll
                                             : FairQueue::Allowed::kAdmitted;
    };
    while (lane.working.size() < 2 * std::size_t{lane.limit.value()}) {
        Ticket* const next = lane.queue.pop(allowed);
        if (next == nullptr) break;
        // This request escaped rejection only because its body is being sent, so it signals
        // overload all the same.
        if (next->is_sending && !next->is_admitted && lane.queue.size() >= kShortQueueLength &&
            moment.now - next->since >= kQueueWait) {
            if (shedding_for(moment.now) == 0) first_refusal_at_ = moment.now;
            last_refusal_at_ = moment.now;
            if (options_.is_on) overloaded_until_ = moment.now + kOverloadLasts;
        }
        begin_turn(next, moment.now);
        decided_.push_back(next);
    }
    if (!lane.queue.empty() && lane.working.size() >= lane.limit.value()) lane.limit.note_full();
}

void Limiter::measure(const Ticket& ticket, Us now) {
    AdaptiveLimit& limit = lane_of(ticket.work).limit;
    const AdaptiveLimit::Turn turn{now - ticket.since - ticket.client_wait,
                                   std::min(ticket.client_wait, kClientGrace)};
    // The latency of listing and control requests depends more on the request than on the node.
    if (ticket.work != Class::kListing && ticket.work != Class::kControl) {
        LatencyMonitor& watch = is_large(ticket.work) ? large_turns_ : small_turns_;
        watch.add(turn.own, now, now < disturbed_until_);
    }
    if (!options_.is_on || !limit.add(turn, now)) return;
    const bool others_are_quiet = std::ranges::all_of(lanes_, [&limit](const Lane& lane) {
        return &lane.limit == &limit || lane.working.size() <= lane.limit.range().floor;
    });
    limit.adjust(others_are_quiet, now);
    // Above a limit that has just fallen, a whole window can pass in which nobody takes a place.
    limit.note_working(static_cast<std::uint32_t>(lane_of(ticket.work).working.size()));
    if (limit.is_saturated()) overloaded_until_ = now + kOverloadLasts;
}

void Limiter::end_turn(Ticket* ticket, LoadSnapshot moment) {
    HAMSTER_ASSERT(ticket->state == State::kWorking || ticket->state == State::kAway,
                   std::to_underlying(ticket->state));
    if (ticket->state == State::kWorking) release_slot(ticket);
    ticket->state = State::kOutside;
    measure(*ticket, moment.now);
    serve_queue(ticket->work, moment);
}

void Limiter::leave(Ticket* ticket, LoadSnapshot moment) {
    HAMSTER_ASSERT(ticket->state != State::kQueued);
    if (std::exchange(ticket->is_admitted, false)) {
        --admitted_;
        admitted_of_.remove(ticket->user);
    }
    if (ticket->state == State::kWorking || ticket->state == State::kAway) end_turn(ticket, moment);
    ticket->state = State::kOutside;
}

void Limiter::release_slot_for_slow_client(Ticket* ticket, LoadSnapshot moment) {
    if (ticket->state != State::kWorking) return;
    release_slot(ticket);
    ticket->state = State::kAway;
    serve_queue(ticket->work, moment);
}

// It does not wait: its turn is not over. The next ones wait the longer for it.
void Limiter::reacquire_slot(Ticket* ticket) {
    if (ticket->state == State::kAway) take_slot(ticket);
}

void Limiter::free_slots_of_slow_clients(Lane* lane, Us now) {
    for (std::size_t i = lane->working.size(); i-- > 0;) {
        Ticket* const ticket = lane->working[i];
        if (ticket->away_from.load(std::memory_order_relaxed) > now) continue;
        release_slot(ticket);
        ticket->state = State::kAway;
    }
}

void Limiter::tick(LoadSnapshot moment) {
    if (moment.now - ticked_at_ < kTick / 2) return;  // several loops call it
    ticked_at_ = moment.now;
    for (const Class work : kClasses) {
        Lane& lane = lane_of(work);
        if (lane.queue.empty()) continue;
        free_slots_of_slow_clients(&lane, moment.now);
        serve_queue(work, moment);
        for (Ticket* const ticket : lane.queue.take_overdue(moment.now)) {
            refuse(ticket, moment.now);
            decided_.push_back(ticket);
        }
    }
}

Limiter::ClassStats Limiter::figures(Class work) const {
    const Lane& lane = lanes_[std::to_underlying(work)];
    return {options_.is_on ? lane.limit.value() : options_.crowd, lane.working.size(),
            lane.queue.size()};
}

}  // namespace hamster::limit
