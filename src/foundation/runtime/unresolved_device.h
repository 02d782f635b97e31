// Names the device of a directory whose disks the system does not reveal, such as one on a FUSE
// pool, a network file system or an overlay. Such a directory may share a disk with any other. The
// name travels in labels, rows and reports, so other nodes and other releases parse it too. Pure.
#pragma once

#include <string_view>

namespace hamster::runtime {

// The prefix of Device::name for a ZFS pool whose member disks cannot be determined.
inline constexpr std::string_view kUnresolvedPoolPrefix = "zfs:";
// The same for any other file system. Its type and its source follow.
inline constexpr std::string_view kUnresolvedDevicePrefix = "unknown:";

constexpr bool is_unresolved_device(std::string_view name) {
    return name.starts_with(kUnresolvedPoolPrefix) || name.starts_with(kUnresolvedDevicePrefix);
}

}  // namespace hamster::runtime
