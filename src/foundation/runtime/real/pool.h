// The production implementation of `BlockingPool` (runtime/world.h): threads for work that would
// block an event loop, such as fsync or the hashing of a large body. Each `WorkKind` has its own
// limit or its own threads, so that one kind cannot starve another. Any thread may post. stop()
// lets running jobs finish and drops the queued ones.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "runtime/world.h"

namespace hamster::runtime::real {

class ThreadPool final : public BlockingPool {
  public:
    // Additional threads for WorkKind::kBackground, started with the first such job. There are
    // enough that a short job seldom waits for a long one.
    static constexpr std::size_t kBackgroundThreads = 4;
    // Additional threads for WorkKind::kReads, likewise started on demand. There are enough to keep
    // an SSD busy.
    static constexpr std::size_t kReadingThreads = 16;

    // Of the `threads`, at most `computing` (at least 1) run CPU-bound jobs at a time, and at most
    // `waiting` run jobs that block. It has fewer threads if the kernel refuses one: see started().
    ThreadPool(std::size_t threads, std::size_t computing, std::size_t waiting = SIZE_MAX);
    ThreadPool(const ThreadPool&) = delete;
    ThreadPool& operator=(const ThreadPool&) = delete;
    ~ThreadPool() override;

    // Fails if a thread could not be started.
    [[nodiscard]] const Result<void>& started() const { return started_; }
    void post(std::move_only_function<void()> work, WorkKind kind) override;
    // Joins the threads. Must not be called from one of them. Idempotent.
    void stop();

  private:
    struct Job {
        std::move_only_function<void()> work;
        bool computes = false;
        std::uint64_t number = 0;  // in order of arrival
    };
    void run();
    // Returns reading_ or background_, which it creates when needed. Returns null if that gets no
    // thread, or if this pool stops.
    ThreadPool* apart(bool reads);
    std::optional<Job> next();  // under mutex_

    const std::size_t max_computing_;
    const std::size_t max_waiting_;
    std::mutex mutex_;
    std::condition_variable filled_;
    std::deque<Job> waits_;     // queued jobs that block
    std::deque<Job> computes_;  // queued CPU-bound jobs
    std::uint64_t posted_ = 0;
    std::size_t computing_ = 0;
    std::size_t waiting_ = 0;
    bool stopping_ = false;
    std::vector<std::thread> threads_;
    Result<void> started_;
    // Separate threads, because a thread cannot raise its priority again.
    std::unique_ptr<ThreadPool> background_;
    std::unique_ptr<ThreadPool> reading_;
};

}  // namespace hamster::runtime::real
