// Guards the cluster setting drop-first-slash, which strips a leading slash from the object key of
// each request. While it is on, no stored key may begin with a slash, because no request could name
// it (docs/adr/0083). So apply refuses to store such a key, and refuses to switch the setting on
// while one exists. Any thread.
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
Result<std::optional<std::string>> why_slash_cannot_be_dropped(const kv::Snapshot& rows);

}  // namespace hamster::meta
