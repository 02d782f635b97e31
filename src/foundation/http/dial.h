// Opens the TCP connections of the HTTP client: directly, by trying each address of the server's
// name in turn, or through a proxy with CONNECT. It also provides the means to abort a client's
// connections (`AbortSignal`) and to forbid addresses (`AddressGuard`). TLS is left to the caller.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "http/proxy.h"
#include "http/url.h"
#include "runtime/world.h"

namespace hamster::http {

using Dialed = Result<std::unique_ptr<runtime::Stream>>;

// Aborts all connections of one client, including those that are still being opened. Belongs to one
// event loop.
class AbortSignal {
  public:
    // A registration of a stream. While it exists, trip() closes the stream. It must not outlive
    // the stream.
    using Watch = std::shared_ptr<std::function<void()>>;
    [[nodiscard]] Watch watch(runtime::Stream* stream);
    void trip();
    [[nodiscard]] bool is_tripped() const { return is_tripped_; }

  private:
    std::vector<Watch::weak_type> watches_;
    bool is_tripped_ = false;
};

// Checks an address, in the form that Network::connect() takes. An error says why the address must
// not be dialed.
using AddressGuard = std::function<Result<void>(std::string_view address)>;

// Connects to the first of these addresses that accepts. An unresponsive address is given up in
// time to try the others. `abort_signal` must outlive the call; with one, a pending connect is
// restarted every two seconds, because `Network` cannot cancel it.
runtime::Task<Dialed> connect_any(runtime::World* world, std::vector<std::string> addresses,
                                  runtime::Time deadline, AbortSignal* abort_signal = nullptr);

// Resolves the origin's host name and connects to it, without TLS.
runtime::Task<Dialed> dial(runtime::World* world, Origin origin, runtime::Time deadline,
                           AbortSignal* abort_signal, AddressGuard guard = {});

// Opens a tunnel to the origin with a CONNECT request to the proxy, which resolves the name.
runtime::Task<Dialed> dial_through(runtime::World* world, Proxy proxy, Origin origin,
                                   runtime::Time deadline, AbortSignal* abort_signal);

}  // namespace hamster::http
