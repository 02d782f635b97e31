#include "transfer/throttle.h"

namespace hamster::transfer {

runtime::Task<bool> Throttle::take(std::uint64_t bytes) {
    const runtime::Micros for_clients = context_->must_yield() ? kYield : runtime::Micros(0);
    ++held_for_clients_;
    const bool goes_on = co_await pause_(for_clients);
    --held_for_clients_;
    if (!goes_on) co_return false;
    ++held_for_rate_;
    const bool has_passed = co_await pace_->take(bytes, pause_);
    --held_for_rate_;
    bytes_passed_ += bytes;
    co_return has_passed;
}

std::string_view Throttle::waits_for() const {
    if (held_for_rate_ > 0) return "the rate limit";
    return held_for_clients_ > 0 ? "clients: the node is overloaded" : "";
}

}  // namespace hamster::transfer
