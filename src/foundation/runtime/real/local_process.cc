#include "runtime/real/local_process.h"

#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <string_view>

#include "base/encoding.h"

namespace hamster::runtime::real {

namespace {

// The kernel shows every user that our user namespace does not map under this one id.
std::uint32_t id_of_unmapped_users() {
    constexpr std::uint32_t kUsual = 65534;
    std::ifstream file("/proc/sys/kernel/overflowuid");
    std::uint32_t uid = 0;
    return file >> uid ? uid : kUsual;
}

bool maps_all_users() {
    std::ifstream file("/proc/self/uid_map");
    std::uint64_t inside = 0;
    std::uint64_t outside = 0;
    std::uint64_t count = 0;
    // A kernel without user namespaces lacks the file.
    return !file || (file >> inside >> outside >> count && count == UINT32_MAX);
}

bool shares_user_namespace(std::uint32_t pid) {
    struct stat ours{};
    struct stat its{};
    return ::stat("/proc/self/ns/user", &ours) == 0 &&
           ::stat(("/proc/" + std::to_string(pid) + "/ns/user").c_str(), &its) == 0 &&
           ours.st_dev == its.st_dev && ours.st_ino == its.st_ino;
}

// A container that runs as `nobody` must not take all users of its host for its own.
bool is_root_or_own_id(std::uint32_t pid, std::uint32_t uid) {
    if (uid != 0 && uid != ::geteuid()) return false;
    return uid != id_of_unmapped_users() || maps_all_users() || shares_user_namespace(pid);
}

}  // namespace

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
    LocalProcess process{pid, {uid, user_name(uid)}, std::nullopt, is_root_or_own_id(pid, uid)};
    std::ifstream file("/proc/" + std::to_string(pid) + "/loginuid");
    std::uint32_t login = kNoLogin;
    if (file >> login && login != kNoLogin) {
        process.login = LocalProcess::User{login, user_name(login)};
    }
    return process;
}

}  // namespace hamster::runtime::real
