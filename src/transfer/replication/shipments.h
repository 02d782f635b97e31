// Reads from one view what a link is to send next for a key. Any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "transfer/replication/destination.h"

namespace hamster::transfer {

// In each lane, the last ticket whose turn has come.
struct TurnsTaken {
    std::uint64_t waiting = 0;
    std::uint64_t failed = 0;
};

struct NextOwed {
    std::optional<meta::OwedEntry> entry = {};
    std::string goes_on = {};  // without `entry`: the place where the search has paused, if it has
};
// The oldest version from the place `from` on, if its turn has come. One that has failed holds up
// no newer one.
Result<NextOwed> next_owed(const meta::View& view, std::uint64_t link, const std::string& key,
                           const std::string& from, TurnsTaken taken);

// nullopt: the version has gone, or no rule wants it. `tried_to`: earlier attempts may have sent
// the rows up to this ticket. Neighbours are looked for among a few versions only: deep in a long
// history, `newer` is a newer one, but not the nearest.
Result<std::optional<Shipment>> shipment_for(const meta::View& view, const proto::Link& link,
                                             const meta::OwedEntry& entry, std::uint64_t tried_to,
                                             const base::ClusterId& cluster);

}  // namespace hamster::transfer
