// Finds a version by what clients call it (meta/schema/origin.h). Any thread.
#pragma once

#include <optional>
#include <string_view>

#include "meta/view/view.h"

namespace hamster::meta {

// The place of a version from elsewhere is no name: it finds nothing.
Result<std::optional<proto::Version>> named_version(const View& view, const BucketId& bucket,
                                                    std::string_view key, const VersionId& name);
// The id of the version from elsewhere that has this name; nullopt: there is none.
Result<std::optional<VersionId>> id_of_foreign(const View& view, const BucketId& bucket,
                                               std::string_view key, const VersionId& name);

}  // namespace hamster::meta
