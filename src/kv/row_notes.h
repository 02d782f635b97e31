// A note is a few bytes that a reader has worked out from a large row, so that the next reader need
// not. It lies in the cache of rows, and only snapshots in which the row is unchanged find it. It
// may be forgotten at any time; a snapshot that is not of a store from open() keeps none. Any
// thread.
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
