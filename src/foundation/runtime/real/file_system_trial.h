// Disk::try_file_system() on Linux. It tries what a node relies on and has no substitute for: file
// locks, modes that stay, a rename over an existing file, the sync of a folder, and a Unix socket.
// A node does without direct I/O, holes, preallocation and extended attributes. The call blocks.
#pragma once

#include <string>
#include <string_view>

#include "runtime/world.h"

namespace hamster::runtime::real {

// A crash may leave this folder behind. Listings hide it, and the next trial removes it.
inline constexpr std::string_view kTrialFolder = ".hamster-trial";

// `directory` is a descriptor of `path`, which is absolute and has no symbolic links.
Result<FileSystemTrial> run_file_system_trial(int directory, const std::string& path);

}  // namespace hamster::runtime::real
