// Validates the names, zones and addresses of nodes. The state machine (apply) refuses a node that
// breaks these rules. Code that builds a command checks them first, to give a better message. Pure;
// any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "proto/records.pb.h"

namespace hamster::meta {

// A node's name or a zone: 1 to kMaxLabelBytes of [A-Za-z0-9._-].
bool is_label(std::string_view text);
// host:port: a name, an IPv4 address or an IPv6 address in brackets; the port 1 to 65535; at most
// kMaxAddressBytes. Whether it can be reached is not judged.
bool is_address(std::string_view text);
// Validates what a node reports about itself: name, host, zone, addresses, version. Returns a
// message that says what is malformed; nullopt if nothing is.
std::optional<std::string> flaw_of(const proto::Node& node);

}  // namespace hamster::meta
