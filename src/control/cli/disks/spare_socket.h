// Locates the "spare" control socket, which a node with several disks opens outside of all of them,
// so that local commands reach it when a disk is dead. It is in /run/hamster, or else in
// /dev/shm/hamster-UID. Its name is a hash of a disk's path, and the disk itself is never accessed.
// A directory is used only if no other user can have created it or written to it.
#pragma once

#include <string>

namespace hamster::cli {

// Returns the address on which the node is to listen. If there is no usable directory, it logs that
// and returns "".
std::string make_spare_address(const std::string& disk_path);
// Returns the address for a subcommand to call, or "" if no node listens for this path.
std::string find_spare_address(const std::string& disk_path);
// For a node with one disk. Unlinks the spare socket for this path, on which another node that once
// had a disk there may still listen.
void claim_path(const std::string& disk_path);
// Removes the socket file, unless a process listens on it.
void remove_spare_socket(const std::string& address);

}  // namespace hamster::cli
