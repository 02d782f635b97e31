// The changes of versions that wait at a second site for its consent. Each has a Withheld row, and
// is counted in the SiteBucket of its bucket. Private to apply.
#pragma once

#include <cstdint>
#include <string>

#include "meta/apply/apply_parts.h"
#include "meta/schema/keyspace.h"

namespace hamster::meta {

// withheld.cc
// As it counts in consent_pairing(). An empty one if there is no row.
Result<proto::SiteBucket> load_site_bucket(const Txn& txn, const BucketId& bucket);
// These `kinds` of the change wait, instead of what waited for its version before. 0: nothing does.
Result<void> withhold(Txn& txn, const BucketId& bucket, const proto::FollowForeign& change,
                      std::uint32_t kinds);
Result<void> forget_withheld(Txn& txn, const BucketId& bucket, const std::string& row);
// After a promotion, this `kind` of change of the version replaces what has waited for it.
Result<void> overtake_withheld(Txn& txn, const BucketId& bucket, const std::string& key,
                               const proto::Version& version, proto::FeedRecord::Kind kind);
// The settings of the bucket have changed, or it has gone: what waits is judged again.
Result<void> review_withheld(Txn& txn, const BucketId& bucket);
Answered apply_steer_site_bucket(Txn& txn, const proto::SteerSiteBucket& command);

// harms.cc
// The kinds of a first site's change that must wait.
Result<std::uint32_t> harms_of(const Txn& txn, const BucketId& bucket, const proto::Version& here,
                               const proto::FollowForeign& change);
// Further ones at an old first site, whose last tags and ACL the promoted one may never have got.
// `here`: before it is marked as shared.
Result<std::uint32_t> harms_to_own_changes(const Txn& txn, const BucketId& bucket,
                                           const proto::Version& here,
                                           const proto::FollowForeign& change);
// The same of a marker that is not here.
Result<std::uint32_t> harms_of_marker(const Txn& txn, const BucketId& bucket,
                                      const proto::FollowForeign& change);
// Without the grants that are not `here`, as far as these `kinds` wait.
proto::Acl harmless_acl(const proto::Acl& here, const proto::Acl& wanted, std::uint32_t kinds);

}  // namespace hamster::meta
