// Who runs a process of this machine, from /etc/passwd and /proc. Blocks for these small files.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/world.h"

namespace hamster::runtime::real {

// As commands take it: the name, or the number of a user who has none in /etc/passwd.
std::string user_name(std::uint32_t uid);

LocalProcess local_process(std::uint32_t pid, std::uint32_t uid);

}  // namespace hamster::runtime::real
