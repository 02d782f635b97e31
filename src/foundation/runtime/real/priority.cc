#include "runtime/real/priority.h"

#include <sched.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <utility>

namespace hamster::runtime::real {

namespace {

// Since Linux 6.12 a thread with a long time slice gives up its core at once when one with a
// shorter slice wakes up.
constexpr std::uint64_t kLongSliceNs = 20'000'000;

// struct sched_attr of sched_setattr(2), which glibc 2.36 does not have.
struct Scheduling {
    std::uint32_t size = sizeof(Scheduling);
    std::uint32_t policy = SCHED_BATCH;
    std::uint64_t flags = 0;
    std::int32_t niceness = 0;
    std::uint32_t priority = 0;
    std::uint64_t slice_ns = 0;
    std::array<std::uint64_t, 2> unused{};
};

}  // namespace

bool& has_low_priority() {
    thread_local bool value = false;
    return value;
}

void set_batch_scheduling(bool is_batch) {
    if (::sched_getscheduler(0) != (is_batch ? SCHED_OTHER : SCHED_BATCH)) return;
    const sched_param none{};
    (void)::sched_setscheduler(0, is_batch ? SCHED_BATCH : SCHED_OTHER, &none);  // only a hint
}

void lower_thread_priority() {
    if (std::exchange(has_low_priority(), true)) return;
    [[maybe_unused]] const int niceness = ::nice(kNiceIncrement);  // of this thread only
    Scheduling scheduling{.niceness = ::getpriority(PRIO_PROCESS, 0), .slice_ns = kLongSliceNs};
    (void)::syscall(SYS_sched_setattr, 0, &scheduling, 0);  // if refused, it is nice at least
}

}  // namespace hamster::runtime::real
