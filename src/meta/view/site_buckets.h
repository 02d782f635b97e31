// Queries about the versions of a second site: the changes that wait for its consent, and what only
// it has. At any other site there is nothing. Any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "meta/view/view.h"
#include "proto/commands.pb.h"

namespace hamster::meta {

// Also those of former pairings.
Result<std::vector<proto::SiteBucket>> site_buckets(const View& view);
Result<proto::Allowance> allowance_of(const View& view, const BucketId& bucket);

// Buckets in which changes wait, and in which some were refused. It reads one row for each.
struct WithheldCounts {
    std::uint64_t waiting = 0;
    std::uint64_t refused = 0;
};
Result<WithheldCounts> withheld_counts(const View& view);

// All changes in one bucket that wait, or all that were refused. They are decided together.
struct WithheldChanges {
    proto::Difference shown;  // as the differences of settings are; ACCEPTED while that is done
    proto::SiteBucket state;
};
// Not for a loop.
Result<std::vector<WithheldChanges>> withheld_changes(const View& view);
// It is refused with SETTING_CHANGED if others have come meanwhile.
proto::Command plan_withheld_decision(const WithheldChanges& changes, bool accepts);

// The buckets with versions that the first site has not shown in this pairing, in name order. Until
// it has sent all that it owes, they are too many. It reads all buckets: not for a loop.
struct BucketSurplus {
    std::string bucket;
    BucketId id;
    std::uint64_t versions = 0;
};
Result<std::vector<BucketSurplus>> site_surplus(const View& view);

}  // namespace hamster::meta
