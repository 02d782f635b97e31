// Keeps the versions of a key at a second site in the order of the first site, with the first
// site's current version on top (docs/adr/0114). Versions only move up, and none is removed.
// Private to apply.
#pragma once

#include "meta/schema/origin.h"
#include "meta/transfer/foreign.h"

namespace hamster::meta {

// Corrects the wished place of a new version from the first site. Its current version goes on top,
// and a message that was overtaken does not cover that version.
Result<PlaceWish> keep_current_on_top(const Txn& txn, const ForeignKey& at,
                                      const proto::Foreign& foreign, PlaceWish wish);

// Moves a version that is here already, if the first site has it higher up.
Result<void> follow_order(Txn& txn, const BucketId& bucket, const std::string& key,
                          const proto::Foreign& foreign);

}  // namespace hamster::meta
