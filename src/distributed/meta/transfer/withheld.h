// Replicated changes that wait for the operator's consent. A second site (the read-only replica of
// a pairing) does not trust the first site with changes that could unlock, expire or publish a
// version. It stores such a change in a `Withheld` row, and counts it in the bucket's `SiteBucket`
// row. In all functions, `kinds` is a mask of the kWithheld bits (schema/site_versions.h). Private
// to apply, the Raft state machine.
#pragma once

#include <cstdint>
#include <string>

#include "meta/apply/handlers.h"
#include "meta/schema/keyspace.h"

namespace hamster::meta {

// withheld.cc
// Returns the bucket's row as it applies to consent_pairing(); an empty one if there is no row.
Result<proto::SiteBucket> load_site_bucket(const Txn& txn, const BucketId& bucket);
// Withholds these `kinds` of the change, replacing what was withheld for its version before. With
// 0, nothing stays withheld.
Result<void> withhold(Txn& txn, const BucketId& bucket, const proto::FollowForeign& change,
                      std::uint32_t kinds);
Result<void> forget_withheld(Txn& txn, const BucketId& bucket, const std::string& row);
// After a promotion, a local change of this `kind` supersedes the same part of a withheld change.
Result<void> supersede_withheld(Txn& txn, const BucketId& bucket, const std::string& key,
                                const proto::Version& version, proto::FeedRecord::Kind kind);
// Schedules the withheld changes to be evaluated again, because the bucket's settings have changed
// or the bucket was deleted.
Result<void> review_withheld(Txn& txn, const BucketId& bucket);
CommandResult apply_steer_site_bucket(Txn& txn, const proto::SteerSiteBucket& command);

// consent_rules.cc
// Returns the kinds of a first site's change that need consent. `here` is the local version.
Result<std::uint32_t> kinds_needing_consent(const Txn& txn, const BucketId& bucket,
                                            const proto::Version& here,
                                            const proto::FollowForeign& change);
// Returns further kinds at a former first site: the promoted site may never have received its last
// tags and ACL, and would undo them. `here` must not be marked yet as present at both sites.
Result<std::uint32_t> kinds_undoing_own_changes(const Txn& txn, const BucketId& bucket,
                                                const proto::Version& here,
                                                const proto::FollowForeign& change);
// Like kinds_needing_consent(), for a delete marker that is not stored here yet.
Result<std::uint32_t> marker_kinds_needing_consent(const Txn& txn, const BucketId& bucket,
                                                   const proto::FollowForeign& change);
// Returns `wanted` without the new grants that these `kinds` withhold.
proto::Acl acl_without_withheld_grants(const proto::Acl& here, const proto::Acl& wanted,
                                       std::uint32_t kinds);

}  // namespace hamster::meta
