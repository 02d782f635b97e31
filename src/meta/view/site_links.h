// How the links of a first site stand, and what is to be done about them. Both read all buckets and
// links: not for a loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "meta/view/view.h"
#include "proto/commands.pb.h"

namespace hamster::meta {

// In every role: the commands that make and remove links, and that review what waits for consent.
// Propose them, and ask again until there are none. A cluster that was never paired reads one row.
Result<std::vector<proto::Command>> site_upkeep(const View& view);

// Without the buckets that are left out.
struct SiteLinks {
    std::vector<proto::Link> links;        // of this pairing
    std::uint64_t unlinked = 0;            // buckets with versioning that have none yet
    std::vector<std::string> unversioned;  // names
};
Result<SiteLinks> site_links(const View& view);

}  // namespace hamster::meta
