// Implements `HangWatchdog` (runtime/hang_watchdog.h): a thread that cuts off a hung drive (an open
// data directory), which fails all its I/O, when the control event loop is itself blocked on that
// drive. It first checks that the other drives respond, since the whole machine may be stalled.
#include "runtime/hang_watchdog.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <thread>

#include "runtime/real/drives/drives.h"
#include "runtime/real/shortage.h"

namespace hamster::runtime {

namespace {

// Tests the device with an fsync of the directory, which no cache can satisfy and which needs no
// file. Blocks.
bool touch_drive_durably(real::DriveCalls* calls) {
    const real::Fd directory(::open(calls->anchor().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!directory || ::futimens(directory.get(), nullptr) != 0) return false;
    if (::fsync(directory.get()) == 0) return true;
    if (errno == EIO) calls->cut_off("a sync has failed");  // the next one may not say so
    return false;
}

class ThreadHangWatchdog final : public HangWatchdog {
  public:
    ~ThreadHangWatchdog() override {
        {
            const std::lock_guard lock(mutex_);
            is_stopped_ = true;
        }
        stopped_.notify_all();
        if (thread_.joinable()) thread_.join();
    }

    void give(const Settings& orders) override {
        const std::lock_guard lock(mutex_);
        suspect_ = real::calls_of(orders.suspect);
        if (suspect_.expired()) return;
        others_.clear();
        for (const Drive* other : orders.others) others_.push_back(real::calls_of(other));
        needed_ = std::max<std::size_t>(orders.needed, 1);
        limit_ = orders.limit;
        turns_ = 0;
        answers_.reset();
        if (thread_.joinable()) return;
        auto thread = real::start_thread("drive-deputy", [this] { run(); });
        if (thread) thread_ = std::move(*thread);  // otherwise the next call tries again
    }

  private:
    // Time is counted in wake-ups of the thread, so a pause of the whole process counts as only
    // one.
    static constexpr std::int64_t kTurnsOfLimit = 16;

    void run() {
        std::unique_lock lock(mutex_);
        while (!stopped_.wait_for(lock, limit_ / kTurnsOfLimit, [this] { return is_stopped_; })) {
            if (++turns_ >= kTurnsOfLimit / 2) check_for_hangs();
        }
    }

    void check_for_hangs() {
        const auto suspect = suspect_.lock();
        const Micros stuck = suspect ? suspect->stuck_for() : Micros(0);
        if (!suspect || stuck < limit_ / 2) {
            answers_.reset();
        } else if (!answers_) {
            ask_others();
        } else if (*answers_ < needed_) {
            // Restart the wait: when a stalled controller recovers, one of its disks is the last to
            // respond.
            turns_ = kTurnsOfLimit / 2;
        } else if (turns_ >= kTurnsOfLimit && stuck >= limit_) {
            suspect->cut_off("it hangs");
        }
    }

    // The blocked control loop sends no probes to the other drives, so they would look healthy even
    // if they were not.
    void ask_others() {
        answers_ = std::make_shared<std::atomic<std::size_t>>(0);
        for (const auto& weak : others_) {
            const auto other = weak.lock();
            if (!other) continue;
            other->post([other, answers = answers_] {
                if (touch_drive_durably(other.get())) ++*answers;
            });
        }
    }

    std::thread thread_;
    std::mutex mutex_;  // guards what follows
    std::condition_variable stopped_;
    bool is_stopped_ = false;
    std::weak_ptr<real::DriveCalls> suspect_;
    std::vector<std::weak_ptr<real::DriveCalls>> others_;
    std::size_t needed_ = 1;
    Micros limit_{0};
    std::int64_t turns_ = 0;                             // wake-ups since the last give()
    std::shared_ptr<std::atomic<std::size_t>> answers_;  // null: the others were not asked
};

}  // namespace

std::unique_ptr<HangWatchdog> HangWatchdog::make() {
    return std::make_unique<ThreadHangWatchdog>();
}

}  // namespace hamster::runtime
