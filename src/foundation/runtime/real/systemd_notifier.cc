#include "runtime/real/systemd_notifier.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <cstddef>

#include "base/log.h"
#include "runtime/real/os.h"

namespace hamster::runtime::real {

namespace {

constexpr std::size_t kMaxStatusBytes = 2048;  // systemd drops a message of more than 4096

}  // namespace

void SystemdNotifier::send(std::string_view state, std::string_view status) const {
    sockaddr_un to{};
    if (socket_.empty() || socket_.size() >= sizeof to.sun_path) return;
    to.sun_family = AF_UNIX;
    std::ranges::copy(socket_, to.sun_path);
    if (socket_.starts_with('@')) to.sun_path[0] = '\0';  // an abstract socket
    std::string line(status.substr(0, kMaxStatusBytes));
    std::ranges::replace(line, '\n', ' ');
    const std::string message = fmt::format("{}STATUS={}\n", state, line);
    const Fd fd(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + socket_.size());
    // Only a status may be dropped: without READY the service would start for ever.
    const int flags = MSG_NOSIGNAL | (state.empty() ? MSG_DONTWAIT : 0);
    const auto sent = retry([&] {
        return ::sendto(fd.get(), message.data(), message.size(), flags,
                        reinterpret_cast<const sockaddr*>(&to), length);
    });
    if (sent < 0 && !state.empty()) {
        LOG_WARN("runtime", "{}", os_error(errno, "telling systemd").error().context);
    }
}

}  // namespace hamster::runtime::real
