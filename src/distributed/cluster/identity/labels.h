// Parses and validates the command-line flags that describe a node: its name, zone, host, capacity
// and addresses. The functions do no I/O and may be called on any thread. They fail with kInvalid
// and a message that tells the operator what a valid value looks like.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"

namespace hamster::cluster {

// -node: 1 to 63 of [A-Za-z0-9._-].
Result<std::string> parse_node_name(std::string_view text);
// -zone: the same; empty: none.
Result<std::string> parse_zone(std::string_view text);
// -host: 1 to 255 of the same characters.
Result<std::string> parse_host(std::string_view text);
// -capacity, in bytes: a whole number, not 0, and a unit. KB, MB, GB, TB and PB count in thousands,
// KiB to PiB in 1024s; B or nothing: bytes. Case does not matter.
Result<std::uint64_t> parse_capacity(std::string_view text);

// -listen: host:port, or :port for all addresses.
Result<std::string> parse_listen(std::string_view text);
// -advertise: host:port.
Result<std::string> parse_advertise(std::string_view text);

}  // namespace hamster::cluster
