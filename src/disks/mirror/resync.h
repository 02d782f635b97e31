// Makes copies equal: those of all mirrors at a start, those of a disk that gets a role while the
// node writes, and those that have rotted. Control loop. docs/internals/mirrors.md
#pragma once

#include <utility>

#include "disks/disk_set.h"
#include "disks/mirror/best_copy.h"
#include "disks/mirror/fan_out.h"
#include "disks/mirror/tree.h"

namespace hamster::disks {

// What a disk has of the metadata.
struct Standing {
    SeatPtr seat;
    Tally tally;
    bool has_log = false;
    std::string newest_log_file;
    std::size_t files = 0;
};
// The one that has come furthest first. Those that cannot be read are left out.
runtime::Task<std::vector<Standing>> rank_mirrors(Seats seats);

// The disks that should have this file, the mirrors first.
Seats holders_of(const Ledger& ledger, std::string_view path);

class Resync {
  public:
    Resync(Ledger* ledger, FanOut* fan, CheckpointCheck is_whole)
        : ledger_(ledger), fan_(fan), is_whole_(std::move(is_whole)) {}

    // Before any file is opened. Large checkpoints are compared to their end only if `is_thorough`.
    runtime::Task<Result<void>> level_mirrors(bool is_thorough);
    // Takes the small files as they are now for the right ones.
    runtime::Task<Result<void>> renew_tally();
    // To the next role. Changes wait only for the last few chunks. One call for a seat at a time.
    runtime::Task<Result<void>> promote(SeatPtr seat);
    // Of a disk that no record names as a mirror.
    static runtime::Task<Blamed<>> wipe_mirror(SeatPtr seat);
    // Compares all copies while the node writes, and repairs those that differ. `found` may be
    // null.
    runtime::Task<Result<void>> scrub(ScrubFindings* found = nullptr);
    // While the store is closed. `to` has none.
    runtime::Task<Blamed<>> copy_store(SeatPtr from, SeatPtr to);

    // As DiskSet's.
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
    // Both answer how many bytes they had to look at.
    runtime::Task<Blamed<std::uint64_t>> catch_up(SeatPtr seat, Reach reach, bool is_paused);
    runtime::Task<Blamed<std::uint64_t>> catch_up_file(Seats mirrors, SeatPtr seat,
                                                       std::string path);
    runtime::Task<Blamed<>> take_role(SeatPtr seat, Role role);
    // False: it is the last mirror, or nobody is to blame.
    bool drop_culprit(const Fault& fault);

    Ledger* ledger_;
    FanOut* fan_;
    CheckpointCheck is_whole_;
    std::string unreadable_checkpoint_;
    bool is_over_ = false;
};

}  // namespace hamster::disks
