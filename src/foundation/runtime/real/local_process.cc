#include "runtime/real/local_process.h"

#include <fstream>
#include <string_view>

#include "base/encoding.h"

namespace hamster::runtime::real {

// A static binary cannot ask the C library, which loads plugins for that.
std::string user_name(std::uint32_t uid) {
    std::ifstream users("/etc/passwd");
    for (std::string line; std::getline(users, line);) {  // name:password:id:...
        const std::size_t name = line.find(':');
        const std::size_t password = line.find(':', name + 1);
        if (name == std::string::npos || password == std::string::npos) continue;
        const std::string_view rest = std::string_view(line).substr(password + 1);
        if (base::parse_u64(rest.substr(0, rest.find(':'))) == uid) return line.substr(0, name);
    }
    return std::to_string(uid);
}

LocalProcess local_process(std::uint32_t pid, std::uint32_t uid) {
    constexpr std::uint32_t kNoLogin = UINT32_MAX;  // of services, and in most containers
    LocalProcess process{pid, {uid, user_name(uid)}, std::nullopt};
    std::ifstream file("/proc/" + std::to_string(pid) + "/loginuid");
    std::uint32_t login = kNoLogin;
    if (file >> login && login != kNoLogin) {
        process.login = LocalProcess::User{login, user_name(login)};
    }
    return process;
}

}  // namespace hamster::runtime::real
