// Chooses the authoritative copy of a metadata file when the node's mirror disks differ, as after a
// power cut, bit rot, or the rollback of one disk. Log files are ranked by how many intact groups
// (batches of records) they hold, checkpoints are verified by a callback, and small files are
// compared with the checksums in the `Tally`. `Resync` then repairs the other copies. It only
// reads, and runs on the control loop.
#pragma once

#include <functional>

#include "disks/mirror/label_file.h"
#include "disks/mirror/seat.h"

namespace hamster::disks {

inline constexpr std::size_t kMostSmallFileBytes = 2 << 20;

// Returns whether the checkpoint file at this path on this disk is intact.
using CheckpointCheck = std::function<runtime::Task<bool>(runtime::Disk*, std::string)>;

inline bool is_log_file(std::string_view path) { return path.ends_with(".wal"); }
inline bool is_checkpoint(std::string_view path) { return path.ends_with(".checkpoint"); }
inline bool is_copied_table(std::string_view path) {
    return path.starts_with("checkpoints") && path.ends_with(".sst");
}
// Such a file never changes, and CheckpointCheck can verify it.
inline bool is_of_checkpoint(std::string_view path) {
    return is_checkpoint(path) || is_copied_table(path);
}
// Whether the `Tally` holds a checksum of this file.
bool is_tallied(std::string_view path);

// Returns the first of `mirrors`, to which `tally` belongs, unless another one has a provably
// better copy.
runtime::Task<SeatPtr> best_copy(Seats mirrors, std::string path, Tally tally,
                                 CheckpointCheck is_whole);

}  // namespace hamster::disks
