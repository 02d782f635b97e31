// Adds versions from other stores, and lets their tags and locks follow. Private to apply.
//
// Such a version never replaces one that has an id, nor one that a client has written here. Only an
// import replaces a null version, which came from elsewhere too.
#pragma once

#include <string>

#include "meta/apply/key_versions.h"
#include "meta/transfer/news.h"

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

// The second halves of these two, for what is well formed and welcome.
// `is_accepted`: as in from_site.h.
Answered place_foreign(Txn& txn, const ForeignKey& at, proto::Version version,
                       const proto::Foreign& foreign, bool is_accepted);
// What may get weaker.
struct Followable {
    proto::Replicas terms;
    News news;
};
Answered follow_version(Txn& txn, const BucketId& bucket, const proto::FollowForeign& command,
                        proto::Version here, const Followable& followable);

// The place of the version that another store calls `name`; nullopt: it is not here.
Result<std::optional<VersionId>> place_of_neighbour(const Txn& txn, const ForeignKey& at,
                                                    const std::string& name);
// `place`, or the nearest free one below it; nullopt: there is no room.
Result<std::optional<VersionId>> first_free_place(const Txn& txn, const ForeignKey& at,
                                                  VersionId place);

}  // namespace hamster::meta
