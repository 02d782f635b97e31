// Which buckets take replicas, and from whom. Not for a loop.
#pragma once

#include <string>
#include <vector>

#include "admin/fields.h"

namespace hamster::meta {
class View;
}
namespace hamster::proto {
class Bucket;
}

namespace hamster::admin {

struct ReplicaConsent {
    std::string user{};    // who may send replicas; empty: nobody
    bool unlocks = false;  // lifted holds and shortened GOVERNANCE retention follow
    Fields fields() { return {{"user", &user}, {"unlocks", &unlocks}}; }
};
Result<ReplicaConsent> replica_consent_of(const meta::View& view, const proto::Bucket& bucket);

struct ReceivingBucket {
    std::string bucket{};
    ReplicaConsent consent{};
    Fields fields() { return {{"bucket", &bucket}, flattened(&consent)}; }
};
// In the order of their names. `only`: the name of one bucket, or empty.
Result<std::vector<ReceivingBucket>> receiving_buckets(const meta::View& view,
                                                       const std::string& only);

}  // namespace hamster::admin
