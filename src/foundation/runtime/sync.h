// Synchronization primitives for coroutines: Gate, Event, Signal, Semaphore, Queue and when_all(),
// and spawn() to start a background task. None is thread-safe: each object belongs to one event
// loop and must be used only there.
//
// All of them suspend on a `WaiterList` (waiter.h), so that a simulated crash can destroy every
// waiting coroutine of a node without resuming it.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "base/assert.h"
#include "runtime/task.h"
#include "runtime/waiter.h"

namespace hamster::runtime {

// Counts running tasks, like Seastar's gate. close() waits until the last one has left. Entering a
// closed gate fails an assertion.
class Gate {
  public:
    Gate() = default;
    Gate(const Gate&) = delete;
    Gate& operator=(const Gate&) = delete;
    ~Gate() { HAMSTER_ASSERT(count_ == 0 || abandoned(), count_); }

    // False once close() was called: the caller must not start new work.
    [[nodiscard]] bool is_open() const { return !closed_; }
    void enter();
    void leave();
    [[nodiscard]] std::size_t count() const { return count_; }
    Task<void> close();

  private:
    // True while a simulated crash tears a node down: its coroutines were destroyed without calling
    // leave().
    static bool abandoned();
    std::size_t count_ = 0;
    bool closed_ = false;
    WaiterList waiters_;
};

// Starts `task` on `executor` (the gate's own loop) inside `gate`. An escaped exception aborts;
// `name` (a literal) says which task it was. The only way to start background work.
void spawn(const Executor& executor, Gate& gate, const char* name, Task<void> task);

// Set once; wait() returns at once when it is set already.
class Event {
  public:
    void set();
    void reset() { set_ = false; }
    [[nodiscard]] bool is_set() const { return set_; }
    Task<void> wait();

  private:
    bool set_ = false;
    WaiterList waiters_;
};

// Like a condition variable: wait() suspends until the next notify_all(), and the caller must then
// check its condition again.
class Signal {
  public:
    void notify_all();
    Task<void> wait();

  private:
    WaiterList waiters_;
};

// Counts units of a bounded resource, first come first served.
class Semaphore {
  public:
    explicit Semaphore(std::size_t units) : units_(units) {}
    Task<void> acquire(std::size_t n);
    bool try_acquire(std::size_t n);
    void release(std::size_t n);
    [[nodiscard]] std::size_t available() const { return units_; }

  private:
    std::size_t units_;
    std::deque<std::size_t> wanted_;  // parallel to waiters_
    WaiterList waiters_;
};

// A bounded queue. push() waits while it is full. pop() waits while it is empty, and returns
// nullopt once it is closed and drained. After close(), push() drops the item and returns false.
template <class T>
class Queue {
  public:
    explicit Queue(std::size_t limit) : limit_(limit) {}
    Task<bool> push(T item) {
        while (items_.size() >= limit_ && !closed_) {
            co_await room_.wait();
        }
        if (closed_) co_return false;
        items_.push_back(std::move(item));
        filled_.notify_all();
        co_return true;
    }
    Task<std::optional<T>> pop() {
        while (items_.empty() && !closed_) {
            co_await filled_.wait();
        }
        if (items_.empty()) co_return std::nullopt;
        std::optional<T> item(std::move(items_.front()));
        items_.pop_front();
        room_.notify_all();
        co_return item;
    }
    void close() {
        closed_ = true;
        room_.notify_all();
        filled_.notify_all();
    }
    [[nodiscard]] std::size_t size() const { return items_.size(); }

  private:
    std::size_t limit_;
    bool closed_ = false;
    std::deque<T> items_;
    Signal room_;
    Signal filled_;
};

// Runs all tasks at once on the caller's loop; returns when every one has finished, results in
// order. An escaped exception aborts.
template <class T>
Task<std::vector<T>> when_all(std::vector<Task<T>> tasks);

}  // namespace hamster::runtime

#include "runtime/when_all.inl"
