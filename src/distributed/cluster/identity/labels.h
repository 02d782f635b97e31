// Parses and validates the command-line flags that describe a node: its name, zone, host, capacity
// and addresses. The functions do no I/O and may be called on any thread. They fail with kInvalid
// and a message that tells the operator what a valid value looks like.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"

namespace hamster::cluster {

// Parses `-node`: 1 to 63 characters of [A-Za-z0-9._-].
Result<std::string> parse_node_name(std::string_view text);
// Parses `-zone`, which has the form of a node name. An empty text means no zone.
Result<std::string> parse_zone(std::string_view text);
// Parses `-host`: 1 to 255 characters of [A-Za-z0-9._-].
Result<std::string> parse_host(std::string_view text);
// Parses `-capacity` into bytes: a positive integer and a unit. KB to PB are powers of 1000, KiB to
// PiB are powers of 1024, and B or no unit means bytes. Case does not matter.
Result<std::uint64_t> parse_capacity(std::string_view text);

// Parses `-listen`: host:port, or :port for all addresses.
Result<std::string> parse_listen(std::string_view text);
// Parses `-advertise`: host:port.
Result<std::string> parse_advertise(std::string_view text);

}  // namespace hamster::cluster
