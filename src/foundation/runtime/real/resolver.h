// Resolves host names asynchronously with c-ares, because the static binary cannot use glibc's
// resolver. Results are not cached. Private to the runtime module; other code calls
// Network::resolve().
#pragma once

#include <string>
#include <vector>

#include "runtime/real/socket.h"

namespace hamster::runtime::real {

// Implements Network::resolve(). It waits on the event loop, so an unresponsive name server does
// not occupy a pool thread that a write needs.
Task<Result<std::vector<std::string>>> resolve_host(LoopExecutor loop, std::string host,
                                                    std::uint16_t port, Time deadline);

}  // namespace hamster::runtime::real
