// Adds versions from other stores, and lets their tags and locks follow. Private to apply.
//
// Such a version never replaces one that has an id, nor one that a client has written here. Only an
// import replaces a null version, which came from elsewhere too.
#pragma once

#include <string>

#include "meta/apply/key_versions.h"

namespace hamster::meta {

// All of them outlive the call. The caller puts the counters.
struct ForeignKey {
    const BucketId& bucket;
    const std::string& key;
    proto::BucketCounters& counters;
    KeyVersions& versions;  // loaded
};
// Its blobs have been taken. Answers as a PUT does, or refuses.
Answered add_foreign(Txn& txn, const ForeignKey& at, proto::Version version,
                     const proto::Foreign& foreign);

Answered apply_follow_foreign(Txn& txn, const proto::FollowForeign& command);

}  // namespace hamster::meta
