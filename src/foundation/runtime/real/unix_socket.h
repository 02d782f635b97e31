// Unix domain sockets, for addresses of the form "unix:/absolute/path". The descriptors are handed
// to Asio's TCP classes, which works because those depend on the protocol only when they are asked
// for addresses. Private to the runtime module.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "runtime/real/os.h"
#include "runtime/world.h"

namespace hamster::runtime::real {

// The path of such an address; nullopt for every other kind.
std::optional<std::string> unix_path(std::string_view address);
// Listens on a socket that only its owner can read and write. Replaces a stale socket file, so the
// caller must hold a lock that proves that no other process listens there. If the file system
// holds no sockets, it fails with kUnsupported and leaves an empty file in the socket's place.
Result<Fd> listen_unix(const std::string& path, int backlog);
// Whether the last listen_unix() has found that the file system holds no sockets.
bool has_placeholder_for_socket(const std::string& path);
// Fails with kNotFound if there is no socket, and with kUnavailable if nobody listens on it. Where
// all users may write the socket's directory, any of them could have made it. There it fails with
// kPrecondition unless the listener is root, this user, or the owner of the directory.
Result<Fd> connect_unix(const std::string& path);
// The process at the other end of a connected socket. If the kernel does not say, it is of no user.
LocalProcess peer_of_unix_socket(int socket);

}  // namespace hamster::runtime::real
