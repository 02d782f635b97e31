// Collects facts about the machine and the binary: kernel, processor, cores, memory and library
// versions. `serve` passes them to the node, which includes them in the bug report of `hamster
// report`.
#pragma once

#include <sys/utsname.h>
#include <unistd.h>

#include <map>
#include <string>

#include "base/units.h"
#include "cli/libraries.h"

namespace hamster::cli {

inline std::map<std::string, std::string> system_facts() {
    utsname names{};
    (void)::uname(&names);
    const auto memory =
        static_cast<std::uint64_t>(::sysconf(_SC_PHYS_PAGES) * ::sysconf(_SC_PAGESIZE));
    std::string libraries = libraries_json();
    std::erase(libraries, '"');
    return {{"kernel", names.release},
            {"processor", names.machine},
            {"cores", std::to_string(::sysconf(_SC_NPROCESSORS_ONLN))},
            {"memory", base::bytes_text(memory)},
            {"libraries", libraries}};
}

}  // namespace hamster::cli
