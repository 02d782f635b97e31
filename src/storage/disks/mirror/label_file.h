// Reads and writes disk.label, the superblock of each disk of a node. It holds the disk's identity,
// a copy of the set record (the list of all disks of the node and their roles) and, on a mirror (a
// disk that holds the Raft log and the checkpoints), the `MirrorState`. The file is overwritten in
// place, so a full disk can still take a new record. Each part is stored twice, so a torn write
// leaves one valid copy. The format is in docs/formats/disk-label.md.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "proto/label.pb.h"
#include "runtime/world.h"

namespace hamster::disks {

// These limits ensure that a set record always fits into the label.
inline constexpr int kMostDisksInSet = 60;
inline constexpr std::size_t kMostPathBytes = 512;
inline constexpr std::size_t kMostDeviceTextBytes = 128;

// Says how current a mirror is, for all files except the Raft log, whose content shows that.
struct MirrorState {
    std::uint64_t count = 0;  // of directory fsyncs; 0: the disk is no mirror
    // Checksums of the small files, since not all of them contain one. The key is sum_of() the
    // path, and the value is sum_of() the content.
    std::map<std::uint64_t, std::uint64_t> sums;
    bool operator==(const MirrorState&) const = default;
};
// Returns the 64-bit XXH3 hash of the text.
std::uint64_t sum_of(std::string_view text);

std::string encode_label(const proto::DiskLabel& label);
// Fails with kCorrupt if the bytes are damaged, and with kUnsupported if a later release wrote
// them.
Result<proto::DiskLabel> decode_label(std::string_view bytes);
std::string encode_mirror_state(const MirrorState& mirror_state);
// Returns an empty `MirrorState` if the bytes are damaged.
MirrorState decode_mirror_state(std::string_view bytes);

// Whether the record `a` supersedes `b`.
bool is_later(const proto::SetRecord& a, const proto::SetRecord& b);
// A file's "birth" is its creation time and inode number. They change when the file is copied,
// which reveals a restored backup.
proto::FileBirth birth_of(const runtime::Inode& inode);

runtime::Task<Result<proto::DiskLabel>> read_label(runtime::Disk* disk, std::string path);
// Writes disk.label.tmp durably, and sets the birth of `label` to that of this file.
runtime::Task<Result<std::unique_ptr<runtime::File>>> prepare_label(runtime::Disk* disk,
                                                                    proto::DiskLabel* label,
                                                                    MirrorState mirror_state);
// Creates the label atomically, replacing any existing one. It sets the birth.
runtime::Task<Result<void>> create_label(runtime::Disk* disk, proto::DiskLabel label);

// These four take the open file. A label is intact if both of its copies are.
runtime::Task<bool> is_label_intact(runtime::File* file);
runtime::Task<Result<void>> write_label(runtime::File* file, proto::DiskLabel label);
runtime::Task<MirrorState> read_mirror_state(runtime::File* file);
runtime::Task<Result<void>> write_mirror_state(runtime::File* file, MirrorState mirror_state);

}  // namespace hamster::disks
