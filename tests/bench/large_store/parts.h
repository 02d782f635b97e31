// The two halves of a data directory. Every failure ends the program.
#pragma once

#include <string>
#include <string_view>

#include "objects.h"

namespace hamster::large_store {

inline constexpr std::string_view kBucket = "size";  // these two as in large_store.py
inline constexpr std::string_view kBody = "x";

// Changes no row unless the store has the models, and no other object. Returns what it has added.
Objects add_metadata(const std::string& dir, std::uint64_t count);
void add_shards(const std::string& dir, const Objects& objects);

void write_file(const std::string& path, std::string_view content);

}  // namespace hamster::large_store
