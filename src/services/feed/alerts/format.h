// Words an alert, and puts it into the format of its destination (docs/formats/alerts.md). Whatever
// the alarms quote, the result is UTF-8, stays within the limits of the receiving service, and
// mentions nobody in a chat. No I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "feed/alerts/destination.h"
#include "feed/alerts/message.h"

namespace hamster::feed {

struct AlertText {
    std::string title;     // one line
    std::string severity;  // "critical", "warning" or "ok"
    std::string body;      // without a line end after its last line
};
// Returns the plain text, as a program gets it. `node` is the name of the sender.
AlertText alert_text(const AlertMessage& message, std::string_view node);

struct AlertSender {
    std::string cluster;  // its id, in hex
    std::string node;
    std::uint64_t now_ms = 0;
};
struct AlertRequest {
    std::vector<std::pair<std::string, std::string>> headers;
    std::string body;
};
AlertRequest format_alert(const AlertMessage& message, const AlertSender& sender,
                          const AlertDestination& destination);

// Returns `text` as one line of UTF-8, with spaces for its control characters. If it is longer than
// `most_bytes`, which must be at least 3, it is cut and ends in "...".
std::string alert_line(std::string_view text, std::size_t most_bytes);

}  // namespace hamster::feed
