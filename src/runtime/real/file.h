// An open file on Linux: buffered reads and writes on one descriptor, durable and direct writes
// past the page cache on a second one where the file system allows it.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <string>

#include "runtime/disk_traffic.h"
#include "runtime/real/drives/calls.h"
#include "runtime/real/os.h"
#include "runtime/world.h"

namespace hamster::runtime::real {

// What an operation in flight shares with its handle. All calls block; any thread.
struct OpenFile {
    OpenFile(std::string of, Fd buffered_fd, Fd direct_fd, std::shared_ptr<DiskTraffic> of_disk,
             bool disk_copies_on_write = false)
        : path(std::move(of)),
          buffered(std::move(buffered_fd)),
          direct(std::move(direct_fd)),
          traffic(std::move(of_disk)),
          copies_on_write(disk_copies_on_write),
          use_direct(static_cast<bool>(direct)) {}

    Result<std::size_t> read(std::uint64_t offset, MutableBytes out) const;
    Result<void> write(std::uint64_t offset, const std::vector<Bytes>& pieces) const;
    Result<void> write_durable(std::uint64_t offset, const std::vector<Bytes>& pieces);
    Result<void> write_direct(std::uint64_t offset, const std::vector<Bytes>& pieces);
    Result<TimedWrite> write_timed(std::uint64_t offset, Bytes block);
    Result<void> sync() const;
    Result<void> allocate(std::uint64_t offset, std::uint64_t length, bool zeroed);
    Result<void> punch(std::uint64_t offset, std::uint64_t length) const;
    Result<void> truncate(std::uint64_t size) const;
    Result<std::uint64_t> size() const;
    // As os_error(), and counts what the device is to blame for.
    [[nodiscard]] std::unexpected<Error> failed(int error, const char* operation) const;

    const std::string path;  // for messages
    const Fd buffered;
    const Fd direct;  // none when the file system has no O_DIRECT, or for reading only
    const std::shared_ptr<DiskTraffic> traffic;
    const bool copies_on_write;
    // Off for good once the file system refused a direct write after all.
    std::atomic<bool> use_direct;

  private:
    std::shared_lock<std::shared_mutex> share() const;
    std::unique_lock<std::shared_mutex> exclude() const;

    // Where the disk copies on write, nothing syncs while a direct write runs in the file: btrfs
    // can then lose checksums in a power cut.
    mutable std::shared_mutex writing_;
    mutable std::mutex entrance_;  // to writing_: a stream of writes does not starve a sync
};

// A durable or direct write of so many bytes is a bulk write.
inline constexpr std::size_t kBulkWriteBytes = 256 * 1024;

// Noting a read may wait for the journal, even if the cache has the bytes.
void keep_access_time(const Fd& file);

// `drive` may be null.
std::unique_ptr<File> make_file(std::shared_ptr<OpenFile> file, Runner runner,
                                std::shared_ptr<Drive> drive);

}  // namespace hamster::runtime::real
