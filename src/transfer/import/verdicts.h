// What the survey says about a bucket. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "meta/schema/quota.h"
#include "meta/view/view.h"
#include "proto/transfer.pb.h"
#include "transfer/import/listed.h"

namespace hamster::transfer {

// Why the bucket is left out: an import from another address has filled it, and this source has
// none of those bytes. Its objects would replace them. nullopt: it is not so.
Result<std::optional<std::string>> from_another_store(const meta::View& view,
                                                      const proto::Import& job,
                                                      const proto::ImportBucket& bucket);
// Whether replication has made one of these versions of the source from a version here. A copy has
// a later date than its original, so it would come back on top of newer versions.
Result<bool> has_own_copy(const meta::View& view, const base::BucketId& bucket,
                          const KeyChunk& chunk);
// How the new versions would exceed the quota of the bucket here, or that of root. nullopt: they
// would not. `growth`: that of the buckets before; this one is added.
Result<std::optional<std::string>> beyond_quota(const meta::View& view,
                                                const proto::ImportBucket& bucket,
                                                meta::Stock* growth);
// The buckets here that an import from this address has filled, and that are not among the `names`
// there, which are sorted. Not for a loop.
Result<std::set<std::string>> gone_at_source(const meta::View& view, const std::string& url,
                                             const std::vector<std::string>& names);
// Why the listing of the source may lack keys. nullopt: no reason is known.
std::optional<std::string> doubt_of_listing(const std::string& source_kind,
                                            const proto::ImportBucket& bucket,
                                            std::size_t page_size);

}  // namespace hamster::transfer
