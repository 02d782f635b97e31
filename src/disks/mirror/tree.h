// The file operations with which the metadata mirrors of a node are resynchronized: they list,
// compare, copy and remove directory trees across disks. Their errors name the disk that failed, so
// that the caller can demote the right one. Comparisons and copies end early once the flag
// `*is_over` is set. They run on the control loop.
#pragma once

#include <expected>

#include "disks/mirror/reach.h"
#include "disks/mirror/seat.h"

namespace hamster::disks {

// An error, and the disk that caused it, which is null if none did.
struct Fault {
    SeatPtr seat;
    Error error;
};
template <class T = void>
using Blamed = std::expected<T, Fault>;

template <class T>
Blamed<T> blame(const SeatPtr& seat, Result<T> result) {
    return std::move(result).transform_error(
        [&seat](Error error) { return Fault{seat, std::move(error)}; });
}

struct Tree {
    std::set<std::string> dirs;  // a parent comes before what is in it
    std::set<std::string> files;
};
runtime::Task<Blamed<Tree>> list_tree(SeatPtr seat, Reach reach);
// Removes the names that are in `has` but not in `keeps`. Afterwards the directories are durable.
runtime::Task<Blamed<>> prune_tree(SeatPtr seat, Tree has, Tree keeps);
runtime::Task<Blamed<>> wipe_tree(SeatPtr seat, Reach reach);

// 0 if it cannot be opened.
runtime::Task<std::uint64_t> size_on(SeatPtr seat, std::string path);
// Whether all have the file, with one size and the same first `most_bytes`. False once *is_over.
runtime::Task<bool> copies_agree(Seats seats, std::string path, std::uint64_t most_bytes,
                                 const bool* is_over);

struct Copying {
    SeatPtr from;
    SeatPtr to;
    std::string path;
    const bool* is_over;
    bool skips_bad_sectors = false;  // they become zeros
};
// A new file takes the place of the old one, atomically.
runtime::Task<Blamed<>> replace_copy(Copying what);
// Overwrites in place, so open files see the change. It writes only blocks that differ, so a power
// cut cannot tear a correct block. Empty `chunks` means the whole file.
runtime::Task<Blamed<>> patch_copy(Copying what, std::set<std::uint64_t> chunks = {});
// These two do the same with bytes from memory, which outlive the call. The second makes a missing
// file, and returns whether it has changed anything.
runtime::Task<Result<void>> replace_content(SeatPtr seat, std::string path,
                                            std::string_view content);
runtime::Task<Result<bool>> patch_content(SeatPtr seat, std::string path, std::string_view content);

}  // namespace hamster::disks
