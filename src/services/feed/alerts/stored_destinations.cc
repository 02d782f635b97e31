#include "feed/alerts/stored_destinations.h"

#include <fmt/format.h>

#include <utility>

#include "feed/target_secrets.h"
#include "meta/view/alerts.h"

namespace hamster::feed {

Result<AlertDestination> open_alert(const proto::AlertDestination& row,
                                    const crypto::SecretRing& ring) {
    auto secrets = open_secrets(ring, row);
    if (!secrets && secrets.error().code == Code::kCorrupt) {
        return fail(Code::kCorrupt,
                    fmt::format("its URL is lost. Give it again: hamster alert add {} URL{}",
                                row.name(), row.is_heartbeat() ? " -heartbeat" : ""));
    }
    if (!secrets) return std::unexpected(std::move(secrets).error());
    TRY_ASSIGN(AlertDestination destination,
               parse_alert_url(row.name(), secrets->url(), row.is_heartbeat()));
    destination.ca = row.ca();
    destination.is_named_on_node = row.is_named_on_node();
    return destination;
}

Result<std::vector<StoredAlert>> stored_alerts(const meta::View& view,
                                               const crypto::SecretRing& ring) {
    TRY_ASSIGN(const proto::AlertDestinations rows, meta::alert_destinations(view));
    std::vector<StoredAlert> all;
    for (const proto::AlertDestination& row : rows.destinations()) {
        all.push_back({.row = row, .opened = open_alert(row, ring)});
    }
    return all;
}

}  // namespace hamster::feed
