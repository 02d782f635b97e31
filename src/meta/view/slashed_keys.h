// While the setting drop-first-slash is on, no stored key begins with a slash: no request could
// name it (docs/adr/0083). Apply keeps this true from both sides. Any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "kv/store.h"

namespace hamster::meta {

// Why such a key is not stored.
inline constexpr std::string_view kSlashedKeyRefusal =
    "the key begins with a slash, and the store drops that from requests. To store such keys in "
    "it, run `hamster settings set drop-first-slash off`";

// Why the setting cannot be switched on; nullopt: it can. Two seeks for each bucket.
Result<std::optional<std::string>> why_slashes_stay(const kv::Snapshot& rows);

}  // namespace hamster::meta
