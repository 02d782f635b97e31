// Makes one change on all disks that hold a file, and decides what its outcome is. Control loop.
#pragma once

#include <functional>
#include <list>

#include "disks/mirror/label_file.h"
#include "disks/mirror/ledger.h"
#include "disks/mirror/reach.h"

namespace hamster::disks {

// A file that is open on several disks.
struct OpenCopies {
    struct Copy {
        SeatPtr seat;
        std::shared_ptr<runtime::File> file;
    };
    std::string path;           // empty: it has lost its name
    Role role = Role::kMirror;  // who has it
    bool is_writable = false;
    std::map<std::uint32_t, Copy> copies;  // by the number of the disk
};

class FanOut {
  public:
    using Step = std::function<runtime::Task<Result<void>>(SeatPtr)>;

    explicit FanOut(Ledger* ledger) : ledger_(ledger) {}

    // Around each change. While they are paused, all mirrors are equal.
    runtime::Task<void> enter() { return turns_.acquire(1); }
    void leave() { turns_.release(1); }
    runtime::Task<void> pause() { return turns_.acquire(kAllTurns); }
    void go_on() { turns_.release(kAllTurns); }

    // It succeeds if it does on a mirror. The disks on which it fails lose their role, and the
    // record says so before this returns. Only the error `shared` fails the change instead.
    runtime::Task<Result<void>> run(Role role, Step step, std::optional<Code> shared = {});
    // Raises the tally on all mirrors.
    runtime::Task<Result<void>> count();
    Tally& tally() { return tally_; }
    // The content of kEssentialFiles by path, as they were last written. The scrub restores them
    // from here, so that needs no second disk.
    std::map<std::string, std::string>& essentials() { return essentials_; }
    // The paths of the files that are open for writing.
    std::set<std::string> written_files();
    // Whether run() was called since the last call.
    bool take_activity() { return std::exchange(is_active_, false); }

    // What has happened, for open files, the tally, and disks that are being copied to.
    void note_open(const std::shared_ptr<OpenCopies>& file);
    void note_write(const std::string& path, std::uint64_t offset,
                    const std::vector<base::Bytes>& pieces);
    void note_reshaped(const std::string& path);
    void note_removed(const std::string& path);
    void note_renamed(const std::string& from, const std::string& to);

    // While paused: opens the open files on a disk that gets this role.
    runtime::Task<Result<void>> open_on(SeatPtr seat, Role role);
    // Closes them where they are not current any more.
    void close_stale();

  private:
    static constexpr std::size_t kAllTurns = 1 << 20;
    runtime::Task<Result<void>> run_on(SeatPtr seat, const Step* step, bool makes_room);
    std::vector<std::shared_ptr<OpenCopies>> open_files();

    Ledger* ledger_;
    runtime::Semaphore turns_{kAllTurns};
    runtime::Semaphore one_count_{1};
    Tally tally_;
    std::map<std::string, std::string> essentials_;
    bool is_active_ = false;
    std::list<std::weak_ptr<OpenCopies>> files_;
};

}  // namespace hamster::disks
