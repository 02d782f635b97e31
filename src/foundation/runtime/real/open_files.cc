#include "runtime/real/open_files.h"

#include <sys/stat.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace hamster::runtime::real {

namespace {

bool is_at_or_below(const std::string& path, const std::string& top) {
    return !top.empty() && path.starts_with(top) &&
           (path.size() == top.size() || path[top.size()] == '/');
}

bool is_below_any(const std::string& path, const auto& tops) {
    return std::ranges::any_of(tops,
                               [&](const std::string& top) { return is_at_or_below(path, top); });
}

}  // namespace

// The entry is listed before the file is opened, so that it sees a removal that runs meanwhile.
OpenFiles::Opened OpenFiles::add(const std::string& path, const std::function<Opened()>& open) {
    const auto entry = std::make_shared<Entry>(path);
    {
        const std::lock_guard lock(mutex_);
        entries_.remove_if([](const auto& one) { return !one->is_opening && one->file.expired(); });
        entries_.push_back(entry);
    }
    Opened opened = open();
    const std::lock_guard lock(mutex_);
    entry->is_opening = false;
    const bool has_failed = is_below_any(path, failed_folders_);
    // The folder itself may be gone, which callers must see as a failure of the disk.
    if (!opened && has_failed && opened.error().code == Code::kNotFound)
        return fail(Code::kIo, opened.error().context);
    if (!opened) return opened;
    entry->file = *opened;
    (*opened)->is_in_failed_folder = has_failed;
    return opened;
}

Result<void> OpenFiles::move(const std::string& from, const std::string& to,
                             const std::function<Result<void>()>& change) {
    std::unique_lock lock(mutex_);
    const auto source = changing_.insert(from);
    const auto target = changing_.insert(to);
    lock.unlock();
    Result<void> changed = change();
    lock.lock();
    changing_.erase(source);
    changing_.erase(target);
    if (!changed) return changed;
    for (const auto& entry : entries_) {
        if (is_at_or_below(entry->path, from)) {
            entry->path = to.empty() ? "" : to + entry->path.substr(from.size());
        } else if (entry->path == to) {
            entry->path.clear();
        }
    }
    return changed;
}

void OpenFiles::find_deleted(const std::string& folder) {
    // It outlives the lock, because releasing a file may close it.
    std::vector<std::pair<std::shared_ptr<Entry>, std::shared_ptr<OpenFile>>> files;
    const auto collect = [&] {
        for (const auto& entry : entries_) {
            if (!is_at_or_below(entry->path, folder)) continue;
            if (auto file = entry->file.lock()) files.emplace_back(entry, std::move(file));
        }
    };
    std::unique_lock lock(mutex_);
    if (failed_folders_.contains(folder)) return;
    collect();
    lock.unlock();
    std::erase_if(files, [](const auto& one) {
        struct stat facts{};
        return ::fstat(one.second->buffered.get(), &facts) != 0 || facts.st_nlink > 0;
    });
    lock.lock();
    const auto is_ours = [this](const auto& one) {
        return one.first->path.empty() || is_below_any(one.first->path, changing_);
    };
    if (std::ranges::all_of(files, is_ours)) return;
    failed_folders_.insert(folder);
    has_deleted_ = true;
    collect();
    for (const auto& [entry, file] : files) file->is_in_failed_folder = true;
}

}  // namespace hamster::runtime::real
