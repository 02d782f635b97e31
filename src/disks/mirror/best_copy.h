// Which copy of a file counts where mirrors differ: after a power cut, rot, or a mirror that was
// set back. Control loop.
#pragma once

#include <functional>

#include "disks/mirror/label_file.h"
#include "disks/mirror/seat.h"

namespace hamster::disks {

inline constexpr std::size_t kMostSmallFileBytes = 2 << 20;

using CheckpointCheck = std::function<runtime::Task<bool>(runtime::Disk*, std::string)>;

inline bool is_log_file(std::string_view path) { return path.ends_with(".wal"); }
inline bool is_checkpoint(std::string_view path) { return path.ends_with(".checkpoint"); }
inline bool is_copied_table(std::string_view path) {
    return path.starts_with("checkpoints") && path.ends_with(".sst");
}
// It never changes, and CheckpointCheck can judge it.
inline bool is_of_checkpoint(std::string_view path) {
    return is_checkpoint(path) || is_copied_table(path);
}
// Whether the tally has its sum.
bool is_tallied(std::string_view path);

// The first of `mirrors`, whose tally this is, unless another one has a provably better copy.
runtime::Task<SeatPtr> best_copy(Seats mirrors, std::string path, Tally tally,
                                 CheckpointCheck is_whole);

}  // namespace hamster::disks
