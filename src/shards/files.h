// The open files of segments: a bounded number, however many segments there are. The one that was
// not used for longest is closed for the next; one that somebody holds is never closed under him.
// Files are opened on the control loop; any loop takes those that are open.
#pragma once

#include <cstddef>
#include <list>
#include <memory>
#include <mutex>
#include <string>

#include "runtime/sync.h"
#include "runtime/world.h"
#include "shards/directory.h"
#include "shards/meters.h"

namespace hamster::shards {

// Hold it for one operation, or for changes together with the sync that makes them durable: a sync
// through another descriptor need not tell that they failed. Whoever holds one must not wait for
// another.
using OpenFile = std::shared_ptr<runtime::File>;

// Where the bytes of a segment are, open or not. Segments that use a file in turn share it.
class SegmentFile {
  public:
    explicit SegmentFile(SegmentName name) : name_(name) {}

  private:
    friend class Files;
    struct Opening {
        Result<OpenFile> outcome;
        runtime::Event done;
    };
    const SegmentName name_;
    // Guarded by the mutex of Files.
    OpenFile open_;                                            // null: closed
    std::list<std::shared_ptr<SegmentFile>>::iterator place_;  // in Files::by_use_, while open
    // Control loop.
    std::shared_ptr<Opening> opening_;
    bool is_deleted_ = false;
};
using SegmentFileRef = std::shared_ptr<SegmentFile>;

class Files {
  public:
    // The lanes hold three for as long as they write to them; the others serve everybody else.
    static constexpr std::size_t kLeast = 5;

    // At most `limit` files are open at a time.
    Files(runtime::World* control, Directory* directory, std::size_t limit, Meters* meters);

    // Waits while all are in use. Any loop. kIo: the device failed. kUnavailable: it cannot be
    // opened now (no descriptors, a disk that is not mounted), which says nothing about what is in
    // it. A file that is being deleted gives either.
    runtime::Task<Result<OpenFile>> open(SegmentFileRef file);

    // Control loop, from here on.
    // A new file, counted like the others, that open() does not know yet.
    runtime::Task<Result<OpenFile>> create(std::string path);
    // open() finds it from now on.
    void adopt(const SegmentFileRef& file, OpenFile open);
    // Its name is gone. The space comes back once nobody holds it any more.
    void forget(const SegmentFileRef& file);
    void set_limit(std::size_t limit);
    void open_only_to_read() { mode_ = runtime::Disk::Mode::kRead; }

    [[nodiscard]] Directory* directory() const { return directory_; }
    [[nodiscard]] std::size_t count() const {
        return static_cast<std::size_t>(places_.use_count()) - 1;
    }

  private:
    OpenFile find(SegmentFile* file);
    runtime::Task<Result<OpenFile>> open_here(SegmentFileRef file);
    runtime::Task<Result<OpenFile>> open_again(SegmentFileRef file);
    runtime::Task<Result<OpenFile>> open_counted(std::string path, runtime::Disk::Mode mode);
    runtime::Task<std::shared_ptr<const char>> take_place();
    bool close_one();

    runtime::World* control_;
    Directory* directory_;
    std::size_t limit_;
    Meters* meters_;
    runtime::Disk::Mode mode_ = runtime::Disk::Mode::kReadWrite;
    // Each open file has a copy: so a place is free as soon as the file is closed, wherever that
    // is.
    const std::shared_ptr<const char> places_ = std::make_shared<char>();
    runtime::Semaphore turn_{1};
    std::mutex mutex_;
    std::list<SegmentFileRef> by_use_;  // the open ones, the latest use last; guarded by mutex_
};

}  // namespace hamster::shards
