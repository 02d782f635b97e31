#include "runtime/real/drives/threads.h"

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <utility>
#include <vector>

#include "base/log.h"
#include "runtime/real/priority.h"
#include "runtime/real/shortage.h"

namespace hamster::runtime::real {

namespace {

// The threads that pools have beyond their first.
class SpareThreads {
  public:
    void set_limit(std::uint64_t count) { limit_ = count; }
    // The more a pool holds, the more must be left. So the pools of a hung drive, which ask for all
    // that they can get, leave some to the other drives.
    bool take(std::uint64_t held) {
        constexpr std::uint64_t kLeftForEachHeld = 4;
        std::uint64_t taken = taken_;
        while (taken + (kLeftForEachHeld * held) < limit_) {
            if (taken_.compare_exchange_weak(taken, taken + 1)) return true;
        }
        return false;
    }
    void give_back() { --taken_; }

  private:
    std::atomic<std::uint64_t> limit_{UINT64_MAX};
    std::atomic<std::uint64_t> taken_{0};
};

SpareThreads spare_threads;

base::Buffer& kept_scratch_buffer() {
    thread_local base::Buffer kept;
    return kept;
}

}  // namespace

struct ElasticThreadPool::State : std::enable_shared_from_this<State> {
    static constexpr std::chrono::seconds kMostIdle{10};
    // After the kernel has refused a thread, it is not asked again for each job.
    static constexpr std::chrono::milliseconds kRetryAfter{100};
    struct Sleeper {
        std::condition_variable woken;
        bool is_first = false;
        bool is_woken = false;
    };
    // The pools that have no thread, because the kernel has refused it.
    struct Refused {
        std::mutex mutex;
        std::vector<std::shared_ptr<State>> pools;
    };
    // It is never destroyed, because detached threads may outlive main().
    static Refused& refused() {
        static auto* const kRefused = new Refused;
        return *kRefused;
    }

    void run(bool is_first);
    // The caller of these holds the mutex.
    bool sleep(const std::shared_ptr<Sleeper>& self, std::unique_lock<std::mutex>* lock);
    void grow();
    // Takes the first thread, or else the one that has worked last, so that surplus threads stay
    // idle and end.
    std::shared_ptr<Sleeper> take_sleeper() {
        std::shared_ptr<Sleeper> last = std::move(sleepers.back());
        sleepers.pop_back();
        last->is_woken = true;
        return last;
    }

    const char* name = nullptr;
    std::size_t most = 0;
    bool use_batch_scheduling = false;
    std::mutex mutex;
    std::deque<std::move_only_function<void()>> queue;
    std::vector<std::shared_ptr<Sleeper>> sleepers;
    std::size_t threads = 0;
    std::size_t unfinished = 0;
    std::condition_variable finished;
    std::chrono::steady_clock::time_point retry_at;
    bool is_refused = false;  // it is listed in refused()
    bool is_closed = false;
};

void ElasticThreadPool::State::run(bool is_first) {
    if (!has_low_priority()) set_batch_scheduling(use_batch_scheduling);
    const auto self = std::make_shared<Sleeper>();
    self->is_first = is_first;
    std::unique_lock lock(mutex);
    while (!queue.empty() || !is_closed) {
        if (queue.empty()) {
            if (sleep(self, &lock)) continue;
            break;
        }
        auto work = std::move(queue.front());
        queue.pop_front();
        lock.unlock();
        work();
        work = nullptr;
        lock.lock();
        if (--unfinished == 0) finished.notify_all();
    }
    --threads;
    if (!is_first) spare_threads.give_back();
}

// Returns false if the thread is to end.
bool ElasticThreadPool::State::sleep(const std::shared_ptr<Sleeper>& self,
                                     std::unique_lock<std::mutex>* lock) {
    self->is_woken = false;
    const bool is_first_asleep = !sleepers.empty() && sleepers.back()->is_first;
    sleepers.insert(sleepers.end() - (is_first_asleep ? 1 : 0), self);
    const auto is_woken = [&] { return self->is_woken; };
    if (self->woken.wait_for(*lock, kMostIdle, is_woken)) return true;
    if (!self->is_first) {
        std::erase(sleepers, self);
        return false;
    }
    kept_scratch_buffer() = base::Buffer();
    self->woken.wait(*lock, is_woken);
    return true;
}

void ElasticThreadPool::State::grow() {
    if (threads >= most || is_refused) return;
    const bool is_first = threads == 0;
    const auto now = std::chrono::steady_clock::now();
    if (!is_first && (now < retry_at || !spare_threads.take(threads - 1))) return;
    auto thread =
        start_thread(name, [self = shared_from_this(), is_first, is_low = has_low_priority()] {
            has_low_priority() = is_low;
            self->run(is_first);
        });
    if (thread) {
        thread->detach();
        ++threads;
        return;
    }
    if (retry_at == std::chrono::steady_clock::time_point())
        LOG_WARN("runtime", "work for '{}' waits, because {}", name, thread.error().context);
    retry_at = now + kRetryAfter;
    if (!is_first) {
        spare_threads.give_back();
        return;
    }
    is_refused = true;
    const std::lock_guard lock(refused().mutex);
    refused().pools.push_back(shared_from_this());
}

ElasticThreadPool::ElasticThreadPool(const char* name, std::size_t most, bool use_batch_scheduling)
    : state_(std::make_shared<State>()) {
    state_->name = name;
    state_->most = most;
    state_->use_batch_scheduling = use_batch_scheduling;
}

ElasticThreadPool::~ElasticThreadPool() {
    const std::lock_guard lock(state_->mutex);
    state_->is_closed = true;
    while (!state_->sleepers.empty()) state_->take_sleeper()->woken.notify_one();
}

void ElasticThreadPool::start() {
    const std::lock_guard lock(state_->mutex);
    if (state_->threads == 0) state_->grow();
}

void ElasticThreadPool::post(std::move_only_function<void()> work) {
    const std::shared_ptr<State> state = state_;  // the work may end this object
    std::unique_lock lock(state->mutex);
    state->queue.push_back(std::move(work));
    ++state->unfinished;
    if (state->sleepers.empty()) {
        state->grow();
        return;
    }
    const auto sleeper = state->take_sleeper();
    lock.unlock();
    sleeper->woken.notify_one();
}

void ElasticThreadPool::wait_idle() {
    std::unique_lock lock(state_->mutex);
    const auto is_idle = [&] { return state_->unfinished == 0; };
    while (!state_->finished.wait_for(lock, State::kRetryAfter, is_idle)) {
        lock.unlock();
        start_refused_threads();  // the process may be ending, and nobody else calls it then
        lock.lock();
    }
}

void ElasticThreadPool::set_spare_threads(std::uint64_t count) { spare_threads.set_limit(count); }

void ElasticThreadPool::start_refused_threads() {
    std::unique_lock listed(State::refused().mutex);
    const auto pools = std::exchange(State::refused().pools, {});
    listed.unlock();
    for (const auto& pool : pools) {
        const std::lock_guard lock(pool->mutex);
        pool->is_refused = false;
        if (!pool->is_closed || !pool->queue.empty()) pool->grow();
    }
}

base::MutableBytes scratch_buffer(std::size_t bytes, base::Buffer* large) {
    constexpr std::size_t kMostKeptBytes = 4 << 20;
    base::Buffer& buffer = bytes > kMostKeptBytes ? *large : kept_scratch_buffer();
    if (buffer.capacity() < bytes) buffer = base::Buffer(bytes);
    buffer.resize(bytes);
    return buffer.writable();
}

}  // namespace hamster::runtime::real
