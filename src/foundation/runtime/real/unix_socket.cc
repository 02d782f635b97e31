#include "runtime/real/unix_socket.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "runtime/real/local_process.h"

namespace hamster::runtime::real {

namespace {

constexpr std::string_view kPrefix = "unix:";
constexpr mode_t kSocketMode = 0600;

struct Endpoint {
    Fd socket;
    Fd directory;  // open while the address leads through it
    sockaddr_un address{};
    [[nodiscard]] const sockaddr* raw() const {
        return reinterpret_cast<const sockaddr*>(&address);
    }
};

// An address has room for 107 bytes. A longer path goes through a descriptor of its directory.
Result<Endpoint> open_endpoint(const std::string& path) {
    Endpoint endpoint;
    std::string way = path;
    const std::size_t slash = path.rfind('/');
    if (way.size() >= sizeof(endpoint.address.sun_path) && slash != std::string::npos) {
        const std::string directory = path.substr(0, slash + 1);
        endpoint.directory = Fd(::open(directory.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
        if (!endpoint.directory) return os_error(errno, "open " + directory);
        way = "/proc/self/fd/" + std::to_string(endpoint.directory.get()) + path.substr(slash);
    }
    if (way.size() >= sizeof(endpoint.address.sun_path)) {
        return fail(Code::kTooLarge, "the name of the socket " + path + " is too long");
    }
    endpoint.address.sun_family = AF_UNIX;
    std::ranges::copy(way, endpoint.address.sun_path);
    endpoint.socket = Fd(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    if (!endpoint.socket) return os_error(errno, "open a unix socket");
    return endpoint;
}

bool is_socket_placeholder(const struct stat& status) {
    return S_ISREG(status.st_mode) && status.st_size == 0;
}

// File systems without sockets answer with many errors, exfat-fuse even with EIO. That a plain file
// can be created in the same place tells them from a failing disk.
std::unexpected<Error> explain_failed_bind(int error, const std::string& path) {
    auto failure = os_error(error, "listen on " + path);
    if (!std::ranges::contains(std::array{EPERM, EIO, EINVAL, ENOSYS, EOPNOTSUPP}, error))
        return failure;
    const Fd placeholder(::open(
        path.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, kSocketMode));
    if (!placeholder) return failure;
    return fail(Code::kUnsupported, failure.error().context + ": its file system holds no socket");
}

Result<void> check_listening_user(const Fd& socket, const std::string& path) {
    const std::string directory = path.substr(0, path.rfind('/') + 1) + ".";
    struct stat status{};
    if (::stat(directory.c_str(), &status) != 0) return os_error(errno, "connect to " + path);
    if ((status.st_mode & S_IWOTH) == 0) return {};
    const LocalProcess peer = peer_of_unix_socket(socket.get());
    if (peer.is_root_or_own_user || peer.user.uid == status.st_uid) return {};
    return fail(
        Code::kPrecondition,
        fmt::format("user {0} listens on {1}, but every user may write to this directory, "
                    "and could pose as the node. Nothing has been sent. If the node runs "
                    "as user {0}, run the command as that user, or give the directory to it",
                    peer.user.name, path));
}

}  // namespace

std::optional<std::string> unix_path(std::string_view address) {
    if (!address.starts_with(kPrefix)) return std::nullopt;
    return std::string(address.substr(kPrefix.size()));
}

Result<Fd> listen_unix(const std::string& path, int backlog) {
    TRY_ASSIGN(Endpoint endpoint, open_endpoint(path));
    struct stat status{};
    // In a folder that a Mac shares, an old socket may refuse to be looked at, and chmod() of a new
    // one fails. So it gets its mode before it gets its name.
    if (::lstat(path.c_str(), &status) == 0
            ? S_ISSOCK(status.st_mode) || is_socket_placeholder(status)
            : errno == EOPNOTSUPP) {
        (void)::unlink(path.c_str());
    }
    const bool has_mode = ::fchmod(endpoint.socket.get(), kSocketMode) == 0;
    if (::bind(endpoint.socket.get(), endpoint.raw(), sizeof(endpoint.address)) != 0) {
        return explain_failed_bind(errno, path);
    }
    // The mode is set again, to remove permissions that the socket has inherited. Nobody can
    // connect before listen().
    const bool is_private =
        ::chmod(path.c_str(), kSocketMode) == 0 ||
        (has_mode && (errno == EINVAL || errno == EOPNOTSUPP || errno == EPERM));
    if (!is_private || ::listen(endpoint.socket.get(), backlog) != 0) {
        return os_error(errno, "listen on " + path);
    }
    return std::move(endpoint.socket);
}

bool has_placeholder_for_socket(const std::string& path) {
    struct stat status{};
    return ::lstat(path.c_str(), &status) == 0 && is_socket_placeholder(status);
}

LocalProcess peer_of_unix_socket(int socket) {
    ucred who{};
    socklen_t size = sizeof who;
    if (::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &who, &size) != 0)
        return local_process(0, UINT32_MAX);
    return local_process(static_cast<std::uint32_t>(who.pid), who.uid);
}

Result<Fd> connect_unix(const std::string& path) {
    TRY_ASSIGN(Endpoint endpoint, open_endpoint(path));
    const auto connect = [&] {
        return ::connect(endpoint.socket.get(), endpoint.raw(), sizeof(endpoint.address));
    };
    if (retry(connect) != 0) return os_error(errno, "connect to " + path);
    TRY(check_listening_user(endpoint.socket, path));
    return std::move(endpoint.socket);
}

}  // namespace hamster::runtime::real
