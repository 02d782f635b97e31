// Unix domain sockets, for addresses of the form "unix:/absolute/path". The descriptors are handed
// to Asio's TCP classes, which works because those depend on the protocol only when they are asked
// for addresses. Private to the runtime module.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "runtime/real/os.h"

namespace hamster::runtime::real {

// The path of such an address; nullopt for every other kind.
std::optional<std::string> unix_path(std::string_view address);
// Listens on a socket that only its owner can read and write. Replaces a stale socket file, so the
// caller must hold a lock that proves that no other process listens there.
Result<Fd> listen_unix(const std::string& path, int backlog);
// Fails with kNotFound if there is no socket, and with kIo if nobody listens on it.
Result<Fd> connect_unix(const std::string& path);

}  // namespace hamster::runtime::real
