// Identifies the user behind a process on this machine, such as the client of a unix socket
// (Stream::local_peer()). It reads /etc/passwd and /proc directly, because a static binary cannot
// load the C library's name service plugins. The functions block while they read these small files.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/world.h"

namespace hamster::runtime::real {

// Returns the user's name, or the number if /etc/passwd has no entry. Commands accept either form.
std::string user_name(std::uint32_t uid);

LocalProcess local_process(std::uint32_t pid, std::uint32_t uid);

}  // namespace hamster::runtime::real
