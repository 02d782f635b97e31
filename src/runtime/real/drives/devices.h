// What Linux says about the device under a directory. It reads /proc, /sys and /run/udev, never the
// directory. What is not there stays unknown. Any thread.
#pragma once

#include <string>
#include <vector>

#include "runtime/drives.h"

namespace hamster::runtime::real {

// `path`: absolute, without symbolic links. `number`: of its file system, as "8:17". `top` stands
// before the paths of the system's files; tests have their own.
Device device_of(const std::string& path, const std::string& number, const std::string& top = "");

// Changes when something else is mounted at the path, or above it.
std::string mount_id_of(const std::string& path);

// Of file systems on local disks, sorted.
std::vector<std::string> local_mount_points(const std::string& top = "");

}  // namespace hamster::runtime::real
