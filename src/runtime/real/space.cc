#include "runtime/real/space.h"

#include <sys/statvfs.h>

#include <algorithm>
#include <atomic>

#include "runtime/real/os.h"

namespace hamster::runtime::real {

namespace {
std::atomic<std::uint64_t> largest_disk_bytes = UINT64_MAX;
}  // namespace

Result<DiskSpace> space_of(int fd) {
    struct statvfs status{};
    if (::fstatvfs(fd, &status) != 0) return os_error(errno, "statvfs");
    const std::uint64_t most = largest_disk_bytes;
    return DiskSpace{std::min(status.f_bavail * status.f_frsize, most),
                     std::min(status.f_blocks * status.f_frsize, most)};
}

void limit_disk_sizes(std::uint64_t bytes) { largest_disk_bytes = bytes; }

}  // namespace hamster::runtime::real
