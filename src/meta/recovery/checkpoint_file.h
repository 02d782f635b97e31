// Writes and reads a checkpoint: all rows of the metadata after one log entry. The file has them
// itself, or names copies of table files (tables/table_copies.h). A reader can tell from these
// alone whether they are complete and undamaged. Format: docs/formats/checkpoints.md. Control loop;
// rows are read on the pool.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "meta/replica/snapshot.h"
#include "runtime/world.h"

namespace hamster::meta {

inline constexpr std::string_view kUnfinishedName = "unfinished";  // among the checkpoints
// Of a copy of the metadata, so that a sync of the log never waits for more than this.
inline constexpr std::uint64_t kSyncEveryBytes = 8ULL << 20;

// How a checkpoint is written beside the work of clients. By default: at once.
struct Pace {
    const std::atomic<bool>* is_over = nullptr;  // set: kUnavailable
    std::uint64_t reserve_bytes = 0;             // less than this free on the disk: kNoSpace
    int rest = 0;  // after each part a pause, so many times as long as the part took
};
// After a part that was begun at `since`.
runtime::Task<Result<void>> pause_after(runtime::World* world, Pace pace, runtime::Time since);

// Writes `path` anew; when it returns, the content is durable and was read back, and the name is
// durable once the directory is synced. After an error the file is of no use. kCorrupt, kIo:
// perhaps of the rows, perhaps of the file.
runtime::Task<Result<void>> write_checkpoint(runtime::World* world, std::string path,
                                             OutgoingSnapshot from, Pace pace);

// What a checkpoint says of itself.
struct CheckpointInfo {
    raft::Tail at;
    proto::Membership members;
    std::uint64_t stamp_ms = 0;                                // cluster time, ms since 1970
    std::shared_ptr<const proto::TableList> tables = nullptr;  // null: the file has the rows
    std::uint64_t date_offset_ms = 0;  // by which `stamp_ms` is ahead of its date
};

// As write_checkpoint(), of copies that lie beside `path` already.
runtime::Task<Result<void>> write_table_list(runtime::Disk* disk, std::string path,
                                             CheckpointInfo info);

class CheckpointReader {
  public:
    // kNotFound; kCorrupt; kUnsupported: of a later release.
    static runtime::Task<Result<std::unique_ptr<CheckpointReader>>> open(runtime::Disk* disk,
                                                                         std::string path);
    [[nodiscard]] const CheckpointInfo& info() const { return info_; }
    // The next rows, verified. The one with `is_last` comes only when the end of the file vouches
    // for all that was read; not to be called after it, nor if info() has tables.
    runtime::Task<Result<proto::SnapshotPart>> next();

  private:
    struct Frame {
        std::uint32_t kind = 0;
        std::string payload;
    };
    CheckpointReader(std::string path, std::unique_ptr<runtime::File> file, std::uint64_t size)
        : path_(std::move(path)), file_(std::move(file)), size_(size) {}
    runtime::Task<Result<void>> read_head();
    runtime::Task<Result<void>> read_tables();
    runtime::Task<Result<void>> read_end();
    runtime::Task<Result<Frame>> read_frame();
    [[nodiscard]] std::unexpected<Error> damaged(std::string_view what) const;

    std::string path_;
    std::unique_ptr<runtime::File> file_;
    std::uint64_t size_;
    std::uint64_t offset_ = 0;
    std::uint64_t total_ = 0;  // checksum over the frames so far
    std::uint64_t rows_ = 0;
    CheckpointInfo info_;
};

// The files that a checkpoint with these bytes needs beside it. Verifies nothing.
std::vector<std::string> copies_named_in(std::string_view file);

// Reads all of it. Errors as the reader's; kCorrupt also if it was written without some rows.
// Copies of tables had all when they were made: their checksums are enough.
runtime::Task<Result<CheckpointInfo>> verify_checkpoint(runtime::World* world, runtime::Disk* disk,
                                                        std::string path, Pace pace = {});

}  // namespace hamster::meta
