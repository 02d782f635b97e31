// A forced delete asks for all versions of a key to go, and all keys in the folder of that name. It
// is done only where the plain delete has this effect. Any thread; reads at most four rows.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "meta/view/view.h"
#include "proto/commands.pb.h"

namespace hamster::meta {

// The `detail` of PRECONDITION_FAILED for kLeavesSome.
inline constexpr std::string_view kForcedDeleteLeavesSome = "forced";

enum class ForcedDelete : std::uint8_t { kFindsNothing, kTakesAll, kLeavesSome };

// The name of the version that the plain delete removes; nullopt: it leaves a marker.
std::optional<VersionId> name_removed_by(const proto::DeleteObject& command,
                                         proto::Versioning versioning);
// `taken`: the version of that name, if there is one.
Result<ForcedDelete> judge_forced_delete(const View& view, const BucketId& bucket,
                                         const std::string& key,
                                         const std::optional<proto::Version>& taken);

}  // namespace hamster::meta
