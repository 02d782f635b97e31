// The text forms of values that appear in the JSON of several admin operations: version ids,
// optional times, and the error for a bad pagination cursor. No I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/encoding.h"
#include "base/ids.h"

namespace hamster::admin {

inline constexpr std::string_view kBadCursor =
    R"("after" must be what another answer called "next")";

// Returns a version id as S3 writes it: in hex, or "null".
inline std::string version_id_text(std::string_view bytes) {
    const auto id = base::VersionId::from_bytes(bytes);
    return id && !id->is_zero() ? id->hex() : "null";
}

// The metadata writes 0 for a time that is not set.
inline std::optional<std::string> time_if_set(std::uint64_t ms) {
    if (ms == 0) return std::nullopt;
    return base::iso8601(ms);
}

}  // namespace hamster::admin
