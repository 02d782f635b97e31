// A periodic timer that all writes and reads of one event loop share while they wait for other
// nodes, to detect stalls and to hedge slow reads. One task calls on_tick() on all of them, and
// runs only while there are any. That costs less than a timer for each slice. It is not
// thread-safe; `LoopState` has one list for each loop.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <utility>

#include "base/assert.h"
#include "runtime/world.h"

namespace hamster::objects {

// The interval between two calls of on_tick().
inline constexpr runtime::Micros kTick = std::chrono::milliseconds(50);

class TickListener {
  public:
    virtual ~TickListener() = default;
    // Must not wait.
    virtual void on_tick(runtime::Time now) = 0;
};

class TickList {
  public:
    [[nodiscard]] bool empty() const { return watched_.empty(); }
    // Whether the ticking task runs. Its starter sets this, and the task clears it when the list is
    // empty.
    bool has_ticker = false;

    std::uint64_t add(TickListener* watched) {
        watched_.emplace(next_, watched);
        return next_++;
    }
    void remove(std::uint64_t number) {
        const std::size_t removed = watched_.erase(number);
        HAMSTER_ASSERT(removed == 1, number);
    }
    // Calls every listener. Listeners may be added or removed during the calls.
    void tick(runtime::Time now) {
        for (auto at = watched_.begin(); at != watched_.end();) {
            const std::uint64_t number = at->first;
            at->second->on_tick(now);
            at = watched_.upper_bound(number);
        }
    }

  private:
    std::map<std::uint64_t, TickListener*> watched_;
    std::uint64_t next_ = 0;
};

// Keeps an entry on the list while it lives. It shares ownership of the list, because in a
// simulated crash it may be destroyed after the loop.
class TickSubscription {
  public:
    TickSubscription(std::shared_ptr<TickList> list, TickListener* watched)
        : list_(std::move(list)), number_(list_->add(watched)) {}
    TickSubscription(const TickSubscription&) = delete;
    TickSubscription& operator=(const TickSubscription&) = delete;
    ~TickSubscription() { list_->remove(number_); }

  private:
    std::shared_ptr<TickList> list_;
    std::uint64_t number_;
};

}  // namespace hamster::objects
