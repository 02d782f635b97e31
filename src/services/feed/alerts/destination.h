// A destination of alerts in the form in which it is used: a URL with its secrets in the clear, or
// a program. It comes from the metadata or from the node's own settings (docs/adr/0137). No error
// quotes a URL, because its path may be a secret. Any thread; no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"
#include "feed/webhooks/address.h"

namespace hamster::feed {

// The names of the destinations that -alert and -heartbeat give. No stored one may have them.
inline constexpr std::string_view kNodeAlertName = "node";
inline constexpr std::string_view kNodeHeartbeatName = "node-heartbeat";

enum class AlertFormat : std::uint8_t { kJson, kText, kNtfy, kSlack, kDiscord, kGotify, kTeams };
// Returns the name that stands before the "+" of a URL, such as "ntfy".
std::string_view name_of_alert_format(AlertFormat format);

struct AlertDestination {
    std::string name = {};
    // A digest of the URL or path, the format and `is_heartbeat`. So it is the same on all nodes
    // that have this destination, under whatever name.
    std::uint64_t id = 0;
    bool is_heartbeat = false;
    AlertFormat format = AlertFormat::kJson;
    WebhookAddress address = {};    // unused for a program
    std::string program = {};       // an absolute path; empty: it is a URL
    std::string ca = {};            // PEM; empty: the CAs of the system
    bool is_named_on_node = false;  // so its address may be link-local
    std::string shown = {};         // the origin of the URL as shown_url() gives it, or the path
};

// `text` is "[FORMAT+]URL". Without FORMAT, the URL decides it. The result has no `ca`, and is not
// named on a node. Fails with kInvalid, also for the path of a program.
Result<AlertDestination> parse_alert_url(std::string name, std::string_view text,
                                         bool is_heartbeat);
// For the value of -alert or -heartbeat. That of -alert may also be the path of a program.
Result<AlertDestination> parse_node_alert(std::string_view text, bool is_heartbeat);

}  // namespace hamster::feed
