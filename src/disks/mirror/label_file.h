// The file disk.label: which disk this is, the record of all disks, and the tally of a mirror. It
// is overwritten in place, so a full disk can still take a record. docs/formats/disk-label.md
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "proto/label.pb.h"
#include "runtime/world.h"

namespace hamster::disks {

// With these a record always fits.
inline constexpr int kMostDisksInSet = 60;
inline constexpr std::size_t kMostPathBytes = 512;
inline constexpr std::size_t kMostDeviceTextBytes = 128;

// How far a mirror has come with all but its log, which tells that by itself.
struct Tally {
    std::uint64_t count = 0;  // of the syncs of directories. 0: it is no mirror
    // Of small files, not all of which have a checksum: sum_of() the path, and of the content.
    std::map<std::uint64_t, std::uint64_t> sums;
    bool operator==(const Tally&) const = default;
};
std::uint64_t sum_of(std::string_view text);

std::string encode_label(const proto::DiskLabel& label);
// kCorrupt; kUnsupported if it is of a later release.
Result<proto::DiskLabel> decode_label(std::string_view bytes);
std::string encode_tally(const Tally& tally);
// Empty if it is damaged.
Tally decode_tally(std::string_view bytes);

bool is_later(const proto::SetRecord& a, const proto::SetRecord& b);
proto::FileBirth birth_of(const runtime::Inode& inode);

runtime::Task<Result<proto::DiskLabel>> read_label(runtime::Disk* disk, std::string path);
// Writes disk.label.tmp durably, and sets the birth of `label` to that of this file.
runtime::Task<Result<std::unique_ptr<runtime::File>>> prepare_label(runtime::Disk* disk,
                                                                    proto::DiskLabel* label,
                                                                    Tally tally);
// Atomically, in the place of any other. It sets the birth.
runtime::Task<Result<void>> create_label(runtime::Disk* disk, proto::DiskLabel label);

// These four take the open file. A label is intact if both of its copies are.
runtime::Task<bool> is_label_intact(runtime::File* file);
runtime::Task<Result<void>> write_label(runtime::File* file, proto::DiskLabel label);
runtime::Task<Tally> read_tally(runtime::File* file);
runtime::Task<Result<void>> write_tally(runtime::File* file, Tally tally);

}  // namespace hamster::disks
