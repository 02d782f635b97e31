#include "disks/directory_check.h"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "base/log.h"

namespace hamster::disks {

using runtime::Task;

namespace {

// The entries of docs/formats/data-directory.md. Others are left alone, because a disk's directory
// may be the top of a file system, where people keep files of their own.
std::vector<std::string> patterns_of_own_entries() {
    return {"admin.sock",    "audit.unsent*", "bookmark.*",   "ca.*",       "checkpoints",
            "checkpoints.*", "cluster.*",     "damaged",      "disk.*",     "hamster.format*",
            "history.tmp",   "index",         "index-copies", "level.held", "lock",
            "meta",          "node.*",        "reserve",      "scrub",      "set-aside-*",
            "shards",        "spare"};
}

}  // namespace

Task<Result<void>> require_fit_file_system(runtime::Disk* disk) {
    const auto trial = co_await disk->try_file_system();
    // If the trial itself has failed, the caller's next write says better what is wrong. On a Mac
    // or on Windows, people have no other file system to choose for a shared folder.
    if (!trial || trial->lacks.empty() || trial->is_shared_by_host) co_return Result<void>{};
    co_return fail(
        Code::kInvalid,
        fmt::format("the file system of {} is unfit for a store: it {}. Nothing has been stored "
                    "there. Choose a directory on ext4, XFS or btrfs, or format the disk with one "
                    "of these. A disk with NTFS or exFAT can take backups instead",
                    disk->real_path(""), trial->lacks));
}

Task<void> DirectoryCheck::run() {
    const auto closed = co_await disk_->make_private(patterns_of_own_entries());
    // Some file systems give each new file an inherited mode, so this may happen at every run.
    if (closed.value_or(false) && !std::exchange(has_logged_closing_, true)) {
        LOG_WARN("disks",
                 "files in {} were open to other users, and are closed again. If you do not trust "
                 "these users, replace the keys: see docs/guides/encryption.md#after-a-theft",
                 disk_->real_path(""));
    }
    if (!lacks_) {
        const auto trial = co_await disk_->try_file_system();
        if (trial) lacks_ = trial->lacks;
    }
    if (lacks_ && !lacks_->empty()) {
        trouble_ = fmt::format("the file system of {} {}", disk_->real_path(""), *lacks_);
    } else if (closed) {
        trouble_.clear();
    } else if (closed.error().code == Code::kDenied) {
        trouble_ = fmt::format("in {}, {}", disk_->real_path(""), closed.error().context);
    }
}

}  // namespace hamster::disks
