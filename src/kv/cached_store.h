// A store with a RowCache in front of it. Every answer is the one that the store behind it would
// give; only errors are not repeated for rows that were read before. Iterators pass the cache by.
// All readers between two writes share one snapshot. Private to the room.
#pragma once

#include <cstdint>
#include <memory>

#include "kv/store.h"

namespace hamster::kv {

// Nobody else may write to `store`.
std::unique_ptr<Store> cached_store(std::unique_ptr<Store> store, std::uint64_t cache_bytes);

}  // namespace hamster::kv
