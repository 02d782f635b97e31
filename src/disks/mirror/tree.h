// Lists, compares, copies and removes the files that a node keeps on several disks. Control loop.
#pragma once

#include <expected>

#include "disks/mirror/reach.h"
#include "disks/mirror/seat.h"

namespace hamster::disks {

// An error, and the disk that gave it. Null: none is to blame.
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
// Removes what `has` has and `keeps` has not. Then all names in both are durable.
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
// In place, so open files see it. It writes only blocks that differ: a power cut tears nothing that
// was right. No `chunks`: all.
runtime::Task<Blamed<>> patch_copy(Copying what, std::set<std::uint64_t> chunks = {});
// These two do the same with bytes from memory, which outlive the call. The second makes a missing
// file, and returns whether it has changed anything.
runtime::Task<Result<void>> replace_content(SeatPtr seat, std::string path,
                                            std::string_view content);
runtime::Task<Result<bool>> patch_content(SeatPtr seat, std::string path, std::string_view content);

}  // namespace hamster::disks
