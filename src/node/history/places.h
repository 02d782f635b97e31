// Where second histories lie on a disk, and the file that marks one as settled. Control loop.
#pragma once

#include <string>
#include <vector>

#include "meta/recovery/history_reader.h"

namespace hamster::node {

// In the folder of a history that has nothing of its own, was restored, or was discarded.
inline constexpr std::string_view kSettledFile = "settled";

struct HistoryPlace {
    meta::HistoryFiles files;
    std::string secrets;  // the folder of its cluster secret with a slash, or empty for the top
};

// Those below `meta/`, which a member has set aside when it rejoined. Settled ones are left out.
runtime::Task<Result<std::vector<HistoryPlace>>> histories_of_member(runtime::Disk* disk);
// The same of those that were set aside when this disk came back.
runtime::Task<Result<std::vector<HistoryPlace>>> histories_of_disk(runtime::Disk* disk);

runtime::Task<Result<void>> mark_settled(runtime::Disk* disk, std::string dir);

}  // namespace hamster::node
