#include "runtime/real/limits.h"

#include <sys/resource.h>

#include <algorithm>

#include "runtime/real/cgroup.h"

namespace hamster::runtime::real {

namespace {

TaskLimit read_task_limit() {
    const TaskLimit of_cgroups = cgroup_task_limit();
    rlimit limit{};
    if (::getrlimit(RLIMIT_NPROC, &limit) != 0) return of_cgroups;
    const rlimit highest{limit.rlim_max, limit.rlim_max};
    if (limit.rlim_cur < limit.rlim_max && ::setrlimit(RLIMIT_NPROC, &highest) == 0)
        limit = highest;
    if (limit.rlim_cur >= of_cgroups.available()) return of_cgroups;
    // The user's other processes count too, but the kernel does not tell their number.
    return {limit.rlim_cur, 0, "RLIMIT_NPROC", kHowToRaiseUserTasks};
}

std::uint64_t hard_descriptor_limit() {
    rlimit limit{};
    return ::getrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_max : UINT64_MAX;
}

}  // namespace

const TaskLimit& task_limit() {
    static const TaskLimit kLimit = read_task_limit();
    return kLimit;
}

std::size_t cores_within(std::size_t cores, std::uint64_t tasks, std::uint64_t descriptors) {
    const std::uint64_t fitting =
        std::min(tasks / kThreadsOfCore, descriptors / kDescriptorsOfCore) / kCoresTakeOneIn;
    return std::max<std::size_t>(std::min<std::uint64_t>(cores, fitting), 1);
}

std::size_t cores_within_limits(std::size_t cores) {
    static const std::uint64_t kDescriptors = hard_descriptor_limit();
    return cores_within(cores, task_limit().available(), kDescriptors);
}

}  // namespace hamster::runtime::real
