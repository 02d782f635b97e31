#include "runtime/real/pool.h"

#include <utility>

#include "base/assert.h"
#include "runtime/real/priority.h"
#include "runtime/real/shortage.h"

namespace hamster::runtime::real {

ThreadPool::ThreadPool(std::size_t threads, std::size_t computing, std::size_t waiting)
    : max_computing_(computing), max_waiting_(waiting) {
    HAMSTER_ASSERT(threads > 0 && computing > 0, threads, computing);
    for (std::size_t i = 0; i < threads; ++i) {
        auto thread = start_thread("blocking", [this] { run(); });
        if (!thread) {
            started_ = std::unexpected(std::move(thread).error());
            return;
        }
        threads_.push_back(std::move(*thread));
    }
}

ThreadPool::~ThreadPool() { stop(); }

void ThreadPool::post(std::move_only_function<void()> work, WorkKind kind) {
    const bool reads = kind == WorkKind::kReads;
    if (ThreadPool* const other = reads || kind == WorkKind::kBackground ? apart(reads) : nullptr) {
        auto job = [reads, work = std::move(work)]() mutable {
            if (reads) {
                set_batch_scheduling(
                    true);  // the loop keeps its core, and starts more reads meanwhile
            } else {
                lower_thread_priority();
            }
            work();
        };
        other->post(std::move(job), WorkKind::kWaits);
        return;
    }
    {
        const std::lock_guard lock(mutex_);
        const bool computes = kind == WorkKind::kComputes;
        (computes ? computes_ : waits_).push_back({std::move(work), computes, posted_++});
    }
    filled_.notify_one();
}

ThreadPool* ThreadPool::apart(bool reads) {
    const std::lock_guard lock(mutex_);
    if (stopping_) return nullptr;
    auto& other = reads ? reading_ : background_;
    if (!other)
        other = std::make_unique<ThreadPool>(reads ? kReadingThreads : kBackgroundThreads, 1);
    if (other->threads_.empty()) other.reset();
    return other.get();
}

void ThreadPool::stop() {
    {
        const std::lock_guard lock(mutex_);
        stopping_ = true;
    }
    filled_.notify_all();
    if (background_) background_->stop();
    if (reading_) reading_->stop();
    for (auto& thread : threads_) {
        thread.join();
    }
    threads_.clear();
    computes_.clear();
    waits_.clear();  // frames that waited for it go back to their loops, to be destroyed there
}

// The oldest job that may run: neither kind waits for ever behind the other.
std::optional<ThreadPool::Job> ThreadPool::next() {
    const bool may_compute = !computes_.empty() && computing_ < max_computing_;
    const bool may_wait = !waits_.empty() && waiting_ < max_waiting_;
    if (!may_wait && !may_compute) return std::nullopt;
    const bool computes =
        may_compute && (!may_wait || computes_.front().number < waits_.front().number);
    auto& queue = computes ? computes_ : waits_;
    Job job = std::move(queue.front());
    queue.pop_front();
    ++(computes ? computing_ : waiting_);
    return job;
}

void ThreadPool::run() {
    std::unique_lock lock(mutex_);
    while (!stopping_) {
        std::optional<Job> job = next();
        if (!job) {
            filled_.wait(lock);
            continue;
        }
        lock.unlock();
        job->work();
        job->work = nullptr;
        lock.lock();
        // This thread looks for the next job itself, so no other has to be woken.
        --(job->computes ? computing_ : waiting_);
    }
}

}  // namespace hamster::runtime::real
