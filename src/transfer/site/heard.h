// A description as the items that travel and that the second site stores, and back again.
// Format: docs/formats/description.md.
#pragma once

#include <map>
#include <string>

#include "crypto/key.h"
#include "crypto/random.h"
#include "transfer/site/goal.h"

namespace hamster::transfer {

// Leaves out what a site at this level cannot store, so that it takes the rest.
void fit_to_level(Description* description, std::uint32_t level);
void fit_to_level(proto::DescribedBucket* bucket, std::uint32_t level);
// An empty item for each part of that which clients would miss after a promotion. Every release
// shows such an item as a conflict, so the sites are not called ready, but replicas go on.
std::map<std::string, proto::HeardItem> items_beyond_level(const Description& own,
                                                           const proto::Site& site,
                                                           std::uint32_t level);

// By name. Without the users of pairings and their keys. Of what never follows, only the name.
std::map<std::string, proto::HeardItem> items_to_tell(Description own, const proto::Site& site,
                                                      const crypto::Key256& key,
                                                      crypto::KeySource* nonces);

// Adds the item to `wanted`, or answers why it cannot be taken. Only an item with a secret needs
// `key`. The rules judge buckets and identities themselves, because one with a flaw has not gone.
std::string take_heard(const proto::HeardItem& heard, const crypto::Key256& key,
                       Description* wanted);

// At a second site: all but `around` and the buckets, which BucketQueue adds. Not for a loop.
Result<Situation> read_situation(const meta::View& view, const crypto::SecretRing& secrets,
                                 const crypto::Key256& key);

}  // namespace hamster::transfer
