// Resynchronizes the copies of the metadata files on a node's disks, like the resync of a RAID 1.
// It does so in three cases: for all mirrors at a start, for a disk that gets a role while the node
// writes, and in a scrub for copies that have become corrupt. A mirror that fails meanwhile is
// demoted, unless it is the last one. It runs on the control loop. See docs/internals/mirrors.md.
#pragma once

#include <utility>

#include "disks/disk_set.h"
#include "disks/mirror/best_copy.h"
#include "disks/mirror/fan_out.h"
#include "disks/mirror/tree.h"

namespace hamster::disks {

// How current and complete one disk's copy of the metadata is.
struct Standing {
    SeatPtr seat;
    Tally tally;
    bool has_log = false;
    std::string newest_log_file;
    std::size_t files = 0;
};
// Returns the most current disk first. Disks that cannot be read are left out.
runtime::Task<std::vector<Standing>> rank_mirrors(Seats seats);

// The disks that should have this file, the mirrors first.
Seats holders_of(const Ledger& ledger, std::string_view path);

class Resync {
  public:
    Resync(Ledger* ledger, FanOut* fan, CheckpointCheck is_whole)
        : ledger_(ledger), fan_(fan), is_whole_(std::move(is_whole)) {}

    // Makes all mirrors equal, before any file is opened. Large checkpoints are compared to their
    // end only if `is_thorough`.
    runtime::Task<Result<void>> level_mirrors(bool is_thorough);
    // Recomputes the checksums in the `Tally` from the present content of the small files.
    runtime::Task<Result<void>> renew_tally();
    // Copies what the disk needs for the next higher role, and gives it that role. Writes are
    // paused only for the last few chunks. At most one call per disk may run.
    runtime::Task<Result<void>> promote(SeatPtr seat);
    // Deletes the mirrored files from a disk that no set record lists as a mirror.
    static runtime::Task<Blamed<>> wipe_mirror(SeatPtr seat);
    // Compares all copies while the node writes, and repairs those that differ. `found` may be
    // null.
    runtime::Task<Result<void>> scrub(ScrubFindings* found = nullptr);
    // Copies the metadata store, which must be closed, to a disk that has none.
    runtime::Task<Blamed<>> copy_store(SeatPtr from, SeatPtr to);

    // See DiskSet::take_unreadable_checkpoint().
    std::string take_unreadable_checkpoint() { return std::exchange(unreadable_checkpoint_, {}); }

    void set_interrupted(bool is_over) { is_over_ = is_over; }
    [[nodiscard]] bool is_interrupted() const { return is_over_; }

  private:
    runtime::Task<Blamed<>> level_once(bool is_thorough);
    runtime::Task<Blamed<>> level_tree(Seats mirrors, Reach reach, bool is_thorough);
    enum class Mended : std::uint8_t { kNothingToDo, kRepaired, kNoIntactCopy };
    runtime::Task<Blamed<Mended>> mend(Seats mirrors, std::string path, bool is_open);
    runtime::Task<Blamed<Mended>> mend_log(Seats mirrors, std::string path);
    runtime::Task<Mended> scrub_file(std::string path);
    // Both return how many bytes they had to process.
    runtime::Task<Blamed<std::uint64_t>> catch_up(SeatPtr seat, Reach reach, bool is_paused);
    runtime::Task<Blamed<std::uint64_t>> catch_up_file(Seats mirrors, SeatPtr seat,
                                                       std::string path);
    runtime::Task<Blamed<>> take_role(SeatPtr seat, Role role);
    // Demotes the disk that caused the error. Returns false if it is the last mirror, or if no disk
    // caused it.
    bool drop_culprit(const Fault& fault);

    Ledger* ledger_;
    FanOut* fan_;
    CheckpointCheck is_whole_;
    std::string unreadable_checkpoint_;
    bool is_over_ = false;
};

}  // namespace hamster::disks
