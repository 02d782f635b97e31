// After SIGUSR2 no timer of an event loop fires any more, so a node does nothing but answer
// requests. Else its background jobs would be counted with them, and the more the slower the
// machine is. Asio arms all timers of a loop through one timerfd, and the linker (--wrap) sends
// that call here.
#include <sys/timerfd.h>

#include <atomic>
#include <csignal>

namespace {

std::atomic<bool> are_timers_stopped = false;
[[maybe_unused]] const auto replaced_handler =
    std::signal(SIGUSR2, [](int) { are_timers_stopped = true; });

}  // namespace

extern "C" {

int __real_timerfd_settime(int fd, int flags, const itimerspec* value, itimerspec* old);

int __wrap_timerfd_settime(int fd, int flags, const itimerspec* value, itimerspec* old) {
    const itimerspec disarmed{};
    return __real_timerfd_settime(fd, flags, are_timers_stopped ? &disarmed : value, old);
}
}
