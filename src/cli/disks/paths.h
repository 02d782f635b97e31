// The flags that name the disks of a node. Nothing here touches a disk.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/args.h"
#include "node/disks/options.h"

namespace hamster::cli {

inline constexpr Flag kFurtherDisks{
    .name = "disks",
    .value = "DIR,...",
    .help = "further disks of this node, a directory on each. /mnt/disk{2...4} means three",
    .fallback = "",
    .repeats = true};
inline constexpr Flag kFastDir{
    "fast-dir", "DIR",
    "a directory on an SSD, for the metadata store and the indexes. Losing it loses nothing", ""};

// /mnt/disk{1...4}, also {01...12} and {a...d}, and several ranges in one path.
Result<std::vector<std::string>> expand_ranges(const std::string& pattern);
// Absolute, and without a slash at the end.
std::string whole_path(const std::string& path);

// Of -data-dir, and of those other flags that the verb has.
Result<node::DiskOptions> disk_options(const Args& args);
// "-data-dir A -disks B,C", for a hint.
std::string flags_of_disks(const Args& args);

}  // namespace hamster::cli
