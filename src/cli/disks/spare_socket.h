// The control socket of a node with several disks that lies on none of them: in /run/hamster, or
// else in /dev/shm/hamster-UID. Its name is made from the path of a disk, which is never touched.
// Only a directory counts that no other user can have made or filled.
#pragma once

#include <string>

namespace hamster::cli {

// For the node. Empty: there is no such directory, and the log says so.
std::string make_spare_address(const std::string& disk_path);
// For a verb. Empty: no node listens for this path.
std::string find_spare_address(const std::string& disk_path);
// For a node with one disk. Another node may still listen for this path, where it once had a disk.
void claim_path(const std::string& disk_path);
// Unless somebody listens there.
void remove_spare_socket(const std::string& address);

}  // namespace hamster::cli
