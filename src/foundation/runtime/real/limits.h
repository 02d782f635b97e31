// The limits that the host sets on this process's tasks (threads and child processes) and file
// descriptors, and how many cores it can use within them. node/budget.h divides the rest.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace hamster::runtime::real {

// For each core there are an I/O loop, a store loop, three threads of the pool and one for large
// writes. A loop has three descriptors, and an I/O loop two listening sockets besides.
inline constexpr std::uint64_t kThreadsOfCore = 6;
inline constexpr std::uint64_t kDescriptorsOfCore = 8;
// All cores together take at most this fraction of either limit. It does not depend on the disks,
// because the loops exist before the disks are found.
inline constexpr std::uint64_t kCoresTakeOneIn = 6;

inline constexpr const char* kHowToRaiseDescriptors =
    "LimitNOFILE= (systemd), --ulimit nofile= (Docker, Podman) or `ulimit -Hn`";
inline constexpr const char* kHowToRaiseCgroupTasks =
    "TasksMax= (systemd), --pids-limit (Docker, Podman) or podPidsLimit (kubelet)";
inline constexpr const char* kHowToRaiseUserTasks =
    "LimitNPROC= (systemd), --ulimit nproc= (Docker, Podman) or `ulimit -u`";

struct TaskLimit {
    std::uint64_t most = UINT64_MAX;
    std::uint64_t of_others = 0;  // the tasks of other processes that count against it
    std::string source = {};      // the file or the resource limit that sets it
    const char* how_to_raise = "";

    [[nodiscard]] std::uint64_t available() const {
        return most > of_others ? most - of_others : 0;
    }
};

// The tighter of the cgroups' limit and RLIMIT_NPROC, as they were at the first call, which blocks.
// That call raises the soft RLIMIT_NPROC as far as is allowed.
const TaskLimit& task_limit();

// Returns how many of `cores` fit into these limits; at least 1. Pure.
std::size_t cores_within(std::size_t cores, std::uint64_t tasks, std::uint64_t descriptors);
// The same for the limits of this process.
std::size_t cores_within_limits(std::size_t cores);

}  // namespace hamster::runtime::real
