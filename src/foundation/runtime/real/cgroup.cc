#include "runtime/real/cgroup.h"

#include <fmt/format.h>
#include <sched.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <thread>
#include <vector>

namespace hamster::runtime::real {
namespace {

// Returns the folders of the process's cgroups and of their ancestors. A container may have only
// its own cgroup, which is then the top one.
std::vector<std::string> cgroup_folders(const std::string& root, std::string_view controller) {
    std::vector<std::string> folders;
    std::ifstream groups(root + "/proc/self/cgroup");
    std::string id;
    std::string controllers;  // of version 1
    std::string path;
    while (std::getline(groups, id, ':') && std::getline(groups, controllers, ':') &&
           std::getline(groups, path)) {
        const bool has_it =
            fmt::format(",{},", controllers).contains(fmt::format(",{},", controller));
        if (!has_it && !controllers.empty()) continue;
        for (std::size_t end = path.size(); end != std::string::npos; end = path.rfind('/')) {
            path.resize(end);
            folders.push_back(
                fmt::format("{}/sys/fs/cgroup/{}{}/", root, has_it ? controller : "", path));
        }
    }
    return folders;
}

}  // namespace

std::uint64_t memory_limit(std::uint64_t machine_bytes, const std::string& root) {
    std::uint64_t most = machine_bytes;
    for (const std::string& folder : cgroup_folders(root, "memory")) {
        for (const char* const name : {"memory.max", "memory.high", "memory.limit_in_bytes"}) {
            std::ifstream file(folder + name);
            std::uint64_t bytes = 0;
            if (file >> bytes) most = std::min(most, bytes);  // or it says "max"
        }
    }
    return most;
}

std::size_t core_limit(std::size_t cores, const std::string& root) {
    std::size_t most = cores;
    for (const std::string& folder : cgroup_folders(root, "cpu")) {
        std::int64_t quota_us = 0;  // without a limit the files say "max" and -1
        std::int64_t period_us = 0;
        if (!(std::ifstream(folder + "cpu.max") >> quota_us >> period_us)) {
            std::ifstream(folder + "cpu.cfs_quota_us") >> quota_us;
            std::ifstream(folder + "cpu.cfs_period_us") >> period_us;
        }
        if (quota_us <= 0 || period_us <= 0) continue;
        most = std::min(most, static_cast<std::size_t>((quota_us - 1) / period_us) + 1);
    }
    return most;
}

TaskLimit cgroup_task_limit(const std::string& root) {
    std::uint64_t own = 0;
    std::error_code error;
    for (std::filesystem::directory_iterator at(root + "/proc/self/task", error), end;
         !error && at != end; at.increment(error)) {
        ++own;
    }
    TaskLimit tightest;
    for (const std::string& folder : cgroup_folders(root, "pids")) {
        std::uint64_t most = 0;
        if (!(std::ifstream(folder + "pids.max") >> most)) continue;  // or it says "max"
        std::uint64_t current = 0;
        std::ifstream(folder + "pids.current") >> current;
        const std::filesystem::path file(folder + "pids.max");
        TaskLimit limit{most, current - std::min(current, own), file.lexically_normal().string(),
                        kHowToRaiseCgroupTasks};
        if (limit.available() < tightest.available()) tightest = std::move(limit);
    }
    return tightest;
}

namespace {
std::atomic<std::size_t> pretended_cores{0};
}  // namespace

void pretend_cores(std::size_t cores) { pretended_cores = cores; }

std::size_t usable_cores() { return cores_within_limits(machine_cores()); }

std::size_t machine_cores() {
    if (pretended_cores > 0) return pretended_cores;
    std::size_t cores = std::thread::hardware_concurrency();
    cpu_set_t allowed{};
    if (::sched_getaffinity(0, sizeof(allowed), &allowed) == 0) {
        cores = static_cast<std::size_t>(CPU_COUNT(&allowed));
    }
    return core_limit(std::max<std::size_t>(cores, 1));
}

}  // namespace hamster::runtime::real
