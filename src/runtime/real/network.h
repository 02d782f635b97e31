// Listening and connecting on Linux; unix:/absolute/path is an address here, too. One Network per
// loop.
#pragma once

#include <boost/asio/io_context.hpp>
#include <memory>

#include "runtime/world.h"

namespace hamster::runtime::real {

std::unique_ptr<Network> make_network(asio::io_context& loop);

class KeptPorts;
// For a network of make_network(), before its loop runs. Not for listen_nodes().
void keep_ports_in(Network* network, std::shared_ptr<KeptPorts> kept);

// ip:port or [ip6]:port for what people write: also :port for all addresses, and a name of this
// machine. kInvalid; kUnavailable: the name does not lead here, or not yet. Blocks.
Result<std::string> address_to_listen_on(const std::string& address);

// Whether it is of use as TlsTarget::ca_path. Blocks.
Result<void> check_ca_file(const std::string& path);

}  // namespace hamster::runtime::real
