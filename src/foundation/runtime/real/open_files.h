// The files that a data directory has open for writing, for Disk::find_deleted_files(). It follows
// the directory's own removals and renames, so a listed file without a link was deleted by another
// program. Thread-safe. Only find_deleted() makes system calls of its own.
#pragma once

#include <atomic>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "runtime/real/file.h"

namespace hamster::runtime::real {

class OpenFiles {
  public:
    using Opened = Result<std::shared_ptr<OpenFile>>;

    // Calls `open`, and lists its file under `path`.
    Opened add(const std::string& path, const std::function<Opened()>& open);
    // Calls `change`, which renames `from` to `to`, or removes `from` if `to` is empty.
    Result<void> move(const std::string& from, const std::string& to,
                      const std::function<Result<void>()>& change);
    void find_deleted(const std::string& folder);
    [[nodiscard]] bool has_deleted() const { return has_deleted_; }

  private:
    struct Entry {
        std::string path;  // empty once we have removed or replaced the file
        std::weak_ptr<OpenFile> file{};
        bool is_opening = true;
    };

    std::mutex mutex_;  // never held during a system call
    std::list<std::shared_ptr<Entry>> entries_;
    std::multiset<std::string> changing_;  // the paths of the calls of move() that are under way
    std::set<std::string> failed_folders_;
    std::atomic<bool> has_deleted_ = false;
};

}  // namespace hamster::runtime::real
