#include "runtime/real/shortage.h"

#include <pthread.h>

#include <atomic>
#include <boost/asio/steady_timer.hpp>
#include <string>
#include <system_error>
#include <utility>

#include "base/log.h"
#include "runtime/real/limits.h"
#include "runtime/real/os.h"
#include "runtime/real/socket.h"

namespace hamster::runtime::real {

namespace {

constexpr Micros kShortagePause = std::chrono::milliseconds(20);
constexpr Micros kLogShortageEvery = std::chrono::minutes(1);

// The time of an event that may never have happened.
class LastTime {
  public:
    void set() { us_ = steady_now().us; }
    [[nodiscard]] bool is_within(Micros period) const {
        return us_ > steady_now().us - period.count();
    }

  private:
    std::atomic<std::int64_t> us_{INT64_MIN};
};

LastTime last_shortage;
LastTime last_logged_shortage;

void record_shortage(std::string_view why) {
    last_shortage.set();
    if (last_logged_shortage.is_within(kLogShortageEvery)) return;
    last_logged_shortage.set();
    LOG_WARN("runtime",
             "work waits for a resource of the process, and no disk is at fault: {}. If it has too "
             "many open files, allow more with {}",
             why, kHowToRaiseDescriptors);
}

}  // namespace

Result<std::thread> start_thread(std::string_view name, std::move_only_function<void()> run) {
    try {
        return std::thread([name = std::string(name), run = std::move(run)]() mutable {
            pthread_setname_np(pthread_self(), name.c_str());
            run();
        });
    } catch (const std::system_error& error) {
        return thread_error(error.code());
    }
}

std::unexpected<Error> thread_error(std::error_code error) {
    return fail(Code::kUnavailable,
                fmt::format("a thread cannot be started: {}. Allow more tasks with {}, or with {}",
                            error.message(), kHowToRaiseCgroupTasks, kHowToRaiseUserTasks));
}

bool is_lack_of_descriptors(int error) { return error == EMFILE || error == ENFILE; }

bool is_shortage(int error) {
    return is_lack_of_descriptors(error) || error == ENOMEM || error == ENOBUFS || error == EAGAIN;
}

std::unexpected<Error> open_error(int error, std::string_view what) {
    std::unexpected<Error> failed = os_error(error, what);
    if (is_shortage(error)) failed.error().code = kShortage;
    return failed;
}

Task<void> wait_out_shortage(std::string why) {
    record_shortage(why);
    const auto loop = co_await asio::this_coro::executor;
    asio::steady_timer timer(loop, kShortagePause);
    co_await timer.async_wait(kAwait);
}

void block_for_shortage(std::string_view why) {
    record_shortage(why);
    std::this_thread::sleep_for(kShortagePause);
}

bool has_had_shortage(Micros period) { return last_shortage.is_within(period); }

}  // namespace hamster::runtime::real
