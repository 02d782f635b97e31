// The Linux implementation of `Network` (runtime/world.h): listening and connecting over TCP, with
// or without TLS. It also accepts unix:/absolute/path as an address. Each event loop has its own
// Network, which must be used only on that loop.
#pragma once

#include <boost/asio/io_context.hpp>
#include <memory>

#include "runtime/world.h"

namespace hamster::runtime::real {

std::unique_ptr<Network> make_network(asio::io_context& loop);

class RetainedListenSockets;
// Makes the listeners of `network` leave their sockets in `kept` when they close, and reuse them
// from there. `network` must come from make_network(), and its loop must not run yet. Does not
// apply to listen_nodes().
void retain_listen_sockets_in(Network* network, std::shared_ptr<RetainedListenSockets> kept);

// Converts a configured listen address to ip:port or [ip6]:port. It also accepts :port for all
// addresses, and a host name of this machine. Fails with kInvalid, or with kUnavailable if the name
// does not resolve to this machine, or not yet. Blocks.
Result<std::string> address_to_listen_on(const std::string& address);

// Checks that the file is usable as TlsTarget::ca_path. Blocks.
Result<void> check_ca_file(const std::string& path);

}  // namespace hamster::runtime::real
