// Names the device of a directory whose disks the system does not reveal. The name travels in
// labels, rows and reports, so other nodes and other releases parse it too. Pure.
#pragma once

#include <string_view>

namespace hamster::runtime {

// The prefix of Device::name for a ZFS pool whose member disks cannot be determined.
inline constexpr std::string_view kUnresolvedPoolPrefix = "zfs:";

}  // namespace hamster::runtime
