#include "runtime/waiter.h"

#include <vector>

#include "base/assert.h"

namespace hamster::runtime {

WaiterRegistry*& WaiterRegistry::current() {
    thread_local WaiterRegistry* registry = nullptr;
    return registry;
}

bool& WaiterRegistry::abandoning() {
    thread_local bool value = false;
    return value;
}

Waiter::Waiter(std::unique_ptr<Suspended> suspended)
    : suspended_(std::move(suspended)), registry_(WaiterRegistry::current()) {
    if (registry_ == nullptr) return;
    next_ = registry_->head_;
    if (next_ != nullptr) next_->previous_ = this;
    registry_->head_ = this;
}

Waiter::~Waiter() { take(); }

std::unique_ptr<Suspended> Waiter::take() {
    if (registry_ != nullptr) {
        if (previous_ != nullptr) {
            previous_->next_ = next_;
        } else {
            registry_->head_ = next_;
        }
        if (next_ != nullptr) next_->previous_ = previous_;
        registry_ = nullptr;
        previous_ = next_ = nullptr;
    }
    return std::move(suspended_);
}

void Waiter::resume() {
    auto suspended = take();
    if (suspended != nullptr) suspended->resume();
}

WaiterRegistry::~WaiterRegistry() { HAMSTER_ASSERT(head_ == nullptr); }

void WaiterRegistry::abandon_all() {
    const bool before = std::exchange(abandoning(), true);
    // Destroying one frame may destroy lists that hold others: take all of them out first.
    std::vector<std::unique_ptr<Suspended>> frames;
    while (head_ != nullptr) {
        frames.push_back(head_->take());
    }
    frames.clear();
    abandoning() = before;
}

Task<void> WaiterList::wait() {
    return asio::async_initiate<const asio::use_awaitable_t<>, void()>(
        [this](auto handler) {
            using Handler = decltype(handler);
            push(std::make_unique<Waiter>(
                std::make_unique<SuspendedHandler<Handler>>(std::move(handler))));
        },
        asio::use_awaitable);
}

void WaiterList::push(std::unique_ptr<Waiter> waiter) {
    std::unique_ptr<Waiter>& end = last_ == nullptr ? first_ : last_->later_;
    end = std::move(waiter);
    last_ = end.get();
}

std::unique_ptr<Waiter> WaiterList::pop() {
    std::unique_ptr<Waiter> waiter = std::move(first_);
    first_ = std::move(waiter->later_);
    if (first_ == nullptr) last_ = nullptr;
    return waiter;
}

void WaiterList::wake_one() {
    while (!empty()) {
        const auto suspended = pop()->take();
        if (suspended == nullptr) continue;
        suspended->resume();
        return;
    }
}

// In a crash a waiter is destroyed instead of resumed, and this list may go with it.
void WaiterList::wake_all() {
    WaiterList waking(std::move(*this));
    while (!waking.empty()) waking.pop()->resume();
}

}  // namespace hamster::runtime
