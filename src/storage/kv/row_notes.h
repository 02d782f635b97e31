// Lets readers cache a few bytes that they have derived from a large row (a "note"), so that the
// next reader need not read and parse the row again. The note lives in the store's row cache, and
// only snapshots in which the row is unchanged find it. It may be evicted at any time, and only
// snapshots of a store from open() keep notes. Any thread may call these functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "kv/store.h"

namespace hamster::kv {

std::optional<std::string> find_note(const Snapshot& rows, std::string_view key);
// `note` follows from the value that `key` has in `rows`, and from nothing else.
void keep_note(const Snapshot& rows, std::string_view key, std::string note);

}  // namespace hamster::kv
