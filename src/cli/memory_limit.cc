#include "cli/memory_limit.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

namespace hamster::cli {
namespace {

// Of the file `name` in the cgroup `path` and above. A container may have only its own cgroup,
// which is then the top one.
std::uint64_t lowest_limit(const std::string& mount, std::string path, std::string_view name) {
    std::uint64_t lowest = UINT64_MAX;
    for (;;) {
        std::ifstream file(fmt::format("{}{}/{}", mount, path, name));
        std::uint64_t bytes = 0;
        if (file >> bytes) lowest = std::min(lowest, bytes);  // or it says "max"
        const std::size_t slash = path.rfind('/');
        if (slash == std::string::npos) return lowest;
        path.resize(slash);
    }
}

}  // namespace

std::uint64_t memory_limit(std::uint64_t machine_bytes, const std::string& root) {
    constexpr std::string_view kVersion2 = "0::";
    constexpr std::string_view kVersion1 = ":memory:";
    const std::string mount = root + "/sys/fs/cgroup";
    std::uint64_t most = machine_bytes;
    std::ifstream groups(root + "/proc/self/cgroup");
    for (std::string line; std::getline(groups, line);) {
        if (line.starts_with(kVersion2)) {
            const std::string path = line.substr(kVersion2.size());
            most = std::min({most, lowest_limit(mount, path, "memory.max"),
                             lowest_limit(mount, path, "memory.high")});
        } else if (const std::size_t at = line.find(kVersion1); at != std::string::npos) {
            const std::string path = line.substr(at + kVersion1.size());
            most = std::min(most, lowest_limit(mount + "/memory", path, "memory.limit_in_bytes"));
        }
    }
    return most;
}

}  // namespace hamster::cli
