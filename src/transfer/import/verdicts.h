// What the survey says about a bucket once its versions are counted. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "meta/view/view.h"
#include "proto/transfer.pb.h"

namespace hamster::transfer {

// Why the bucket is left out: an import from another address has filled it, and this source has
// none of those versions. Its objects would replace them. nullopt: it is not so.
Result<std::optional<std::string>> from_another_store(const meta::View& view,
                                                      const proto::Import& job,
                                                      const proto::ImportBucket& bucket);
// How the new versions would exceed the quota of the bucket here. nullopt: they would not.
Result<std::optional<std::string>> beyond_quota(const meta::View& view,
                                                const proto::ImportBucket& bucket);
// Why the listing of the source may lack keys. nullopt: no reason is known.
std::optional<std::string> doubt_of_listing(const std::string& source_kind,
                                            const proto::ImportBucket& bucket,
                                            std::size_t page_size);

}  // namespace hamster::transfer
