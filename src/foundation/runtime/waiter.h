// The wait list under all synchronization primitives of sync.h. Every suspended coroutine is also
// linked into a registry: that of its event loop in production, or that of its incarnation (one run
// of a simulated process, from boot to crash) in simulation. Through the registry, a simulated
// crash or the end of the process can find every suspended coroutine and destroy it without
// resuming it. Not thread-safe.
#pragma once

#include <boost/asio/associated_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/post.hpp>
#include <memory>
#include <utility>

#include "runtime/task.h"

namespace hamster::runtime {

class WaiterRegistry;

// A type-erased completion handler: owns the suspended frames until resumed or destroyed.
class Suspended {
  public:
    virtual ~Suspended() = default;
    virtual void resume() = 0;  // posts to the frame's own loop
};

template <class Handler>
class SuspendedHandler final : public Suspended {
  public:
    explicit SuspendedHandler(Handler handler) : handler_(std::move(handler)) {}
    void resume() override {
        auto executor = asio::get_associated_executor(handler_);
        asio::post(executor, std::move(handler_));
    }

  private:
    Handler handler_;
};

// A slot that holds one suspended task; linked into its registry while it does.
class Waiter {
  public:
    explicit Waiter(std::unique_ptr<Suspended> suspended);
    Waiter(const Waiter&) = delete;
    Waiter& operator=(const Waiter&) = delete;
    ~Waiter();
    void resume();
    std::unique_ptr<Suspended> take();

  private:
    friend class WaiterRegistry;
    friend class WaiterList;
    std::unique_ptr<Suspended> suspended_;
    std::unique_ptr<Waiter> later_;  // the next one of its list
    WaiterRegistry* registry_ = nullptr;
    Waiter* previous_ = nullptr;
    Waiter* next_ = nullptr;
};

// All waiters of one simulated incarnation, or of one loop in production.
class WaiterRegistry {
  public:
    WaiterRegistry() = default;
    WaiterRegistry(const WaiterRegistry&) = delete;
    WaiterRegistry& operator=(const WaiterRegistry&) = delete;
    ~WaiterRegistry();
    // Crash: destroys every suspended frame; nothing is resumed.
    void abandon_all();
    [[nodiscard]] bool empty() const { return head_ == nullptr; }

    // The registry of the handler that is running on this thread. Null where none is needed.
    static WaiterRegistry*& current();
    // True on this thread while abandon_all(), or the teardown after it, runs.
    static bool& abandoning();

  private:
    friend class Waiter;
    Waiter* head_ = nullptr;
};

// A FIFO list of suspended coroutines of one event loop. An empty list allocates nothing, because
// most lists are never waited on.
class WaiterList {
  public:
    WaiterList() = default;
    WaiterList(WaiterList&& other) noexcept
        : first_(std::move(other.first_)), last_(std::exchange(other.last_, nullptr)) {}
    WaiterList& operator=(WaiterList&& other) noexcept {
        std::swap(first_, other.first_);
        std::swap(last_, other.last_);
        return *this;
    }
    ~WaiterList() {
        while (!empty()) pop();
    }

    Task<void> wait();
    void wake_one();
    void wake_all();
    [[nodiscard]] bool empty() const { return first_ == nullptr; }

  private:
    void push(std::unique_ptr<Waiter> waiter);
    std::unique_ptr<Waiter> pop();

    std::unique_ptr<Waiter> first_;
    Waiter* last_ = nullptr;
};

}  // namespace hamster::runtime
