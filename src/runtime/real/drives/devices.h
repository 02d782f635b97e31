// What Linux says about the device under a directory. It reads /proc, /sys, /run/udev, /etc/fstab
// and units of systemd, never the directory. What is not there stays unknown. Any thread.
#pragma once

#include <string>
#include <vector>

#include "runtime/drives.h"

namespace hamster::runtime::real {

// `path`: absolute, without symbolic links. `number`: of its file system, as "8:17". `top` stands
// before the paths of the system's files; tests have their own. `btrfs_id`: the UUID of its
// file system, if that is a btrfs.
Device device_of(const std::string& path, const std::string& number, const std::string& top = "",
                 const std::string& btrfs_id = "");

// Changes when something else is mounted at the path, or above it.
std::string mount_id_of(const std::string& path);
// Of all that is mounted. No id comes again while a file of its mount is open.
std::vector<std::string> mount_ids();

// kInvalid: /etc/fstab or a unit of systemd has a mount at this absolute path or above it, and that
// is not there. The path need not exist. It follows symbolic links, so it may block on a path that
// hangs.
Result<void> check_mounted(const std::string& path, const std::string& top = "");

// Of file systems on local disks, sorted.
std::vector<std::string> local_mount_points(const std::string& top = "");

}  // namespace hamster::runtime::real
