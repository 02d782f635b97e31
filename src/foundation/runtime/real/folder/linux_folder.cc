#include "runtime/real/folder/linux_folder.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <system_error>
#include <utility>

#include "base/assert.h"
#include "base/reason.h"
#include "runtime/real/file.h"
#include "runtime/real/folder/listing.h"
#include "runtime/real/folder/permissions.h"
#include "runtime/real/folder/reader.h"
#include "runtime/real/space.h"

namespace hamster::runtime::real {

namespace {

// The most that one call moves. The guard limits the time of a call, so a network share on a slow
// link is not taken for one that hangs.
constexpr std::size_t kFolderStepBytes = 2U << 20U;

bool is_sync_unsupported(int error) {
    return error == EINVAL || error == ENOTSUP || error == ENOSYS;
}

// Returns the magic number, or 0 if that cannot be found out.
std::uint32_t file_system_magic(const Fd& file) {
    struct statfs system{};
    return ::fstatfs(file.get(), &system) == 0 ? static_cast<std::uint32_t>(system.f_type) : 0;
}

// Like fsync(). Linux's ntfs3 writes no journal, and its fsync() stores directory entries without
// the new files and directories that they name. After a crash, only Windows can repair that. So
// there the whole file system is written first.
int sync_in_folder(const Fd& file) {
    constexpr std::uint32_t kNtfs3Magic = 0x7366746E;
    if (file_system_magic(file) == kNtfs3Magic && ::syncfs(file.get()) != 0) return -1;
    return ::fsync(file.get());
}

// On these, syncing a directory does not complete a rename. FAT keeps the size and the first
// cluster of a file in its entry, which a rename creates empty and only a sync of the file fills.
// Linux's SMB client sends the server nothing for a directory.
bool needs_file_sync_after_rename(const Fd& directory) {
    const std::uint32_t type = file_system_magic(directory);
    return type == MSDOS_SUPER_MAGIC || type == CIFS_SUPER_MAGIC || type == SMB2_SUPER_MAGIC;
}

std::string directory_above(const std::string& name) {
    const std::size_t slash = name.rfind('/');
    return slash == std::string::npos ? std::string() : name.substr(0, slash);
}

std::unexpected<Error> folder_error(int error, const std::string& what) {
    const std::string text = what + ": " + std::system_category().message(error);
    // os_error() would count it against the quota of the node's own disks.
    if (error == EDQUOT) return fail(Code::kNoSpace, text);
    auto converted = os_error(error, what);
    // Callers take kIo for damage of the file. A share also fails with errors that pass, such as
    // ESTALE or EBUSY.
    const bool is_damage =
        error == EIO || error == EUCLEAN || error == EBADMSG || error == ENODATA || error == EILSEQ;
    if (converted.error().code == Code::kIo && !is_damage) return fail(Code::kUnavailable, text);
    return converted;
}

// The open directory, which calls in flight share. All methods block.
struct FolderRoot {
    // `needed` is the name to which the call needed the access `wanted`.
    [[nodiscard]] std::unexpected<Error> failed(int error, const std::string& what,
                                                const std::string& needed, int wanted) const {
        return failed_at(error, what, needed.empty() ? path : path + "/" + needed, wanted);
    }
    [[nodiscard]] std::unexpected<Error> failed_at(int error, const std::string& what,
                                                   const std::string& absolute, int wanted) const {
        if (error == EACCES || error == EPERM) {
            std::string why = explain_denial(path, absolute, wanted);
            if (!why.empty()) return fail(Code::kDenied, Reason::kNoPermission, std::move(why));
        }
        auto converted = folder_error(error, what);
        if (converted.error().reason == Reason::kNoPermission) {
            converted.error().reason = Reason::kNone;
        }
        return converted;
    }

    Result<void> make_with_parents() const;
    Result<void> open(bool create);
    [[nodiscard]] OrErrno<Fd> open_inside(const std::string& name, int flags) const {
        if (!fd) return std::unexpected(EACCES);
        return open_below(fd.get(), name, flags);
    }
    // `call` creates, renames or removes `name`, and returns what a system call does.
    template <class Call>
    Result<void> change(const char* verb, const std::string& name, Call call) const {
        if (fd && retry([&] { return call(fd.get()); }) == 0) return {};
        const int error = fd ? errno : EACCES;
        return failed(error, verb + name, directory_above(name), W_OK | X_OK);
    }
    Result<Fd> open_to_read(const std::string& name) const;
    Result<std::vector<std::string>> list(const std::string& directory) const;
    Result<std::vector<Folder::Entry>> list_files(const std::string& directory) const;
    Result<void> sync_dir(const std::string& directory) const;
    Result<void> rename(const std::string& from, const std::string& to) const;
    [[nodiscard]] bool share_directory(const std::string& directory) const;
    [[nodiscard]] bool share_model(const std::string& model) const;

    std::string path;
    Fd fd;  // none if only a reader can open the directory
};

Result<void> FolderRoot::make_with_parents() const {
    for (std::size_t end = 0; end != std::string::npos;) {
        end = path.find('/', end + 1);
        const std::string part = path.substr(0, end);
        const std::string parent = part.rfind('/') == 0 ? "/" : directory_above(part);
        if (::mkdir(part.c_str(), S_IRWXU) != 0) {
            const int error = errno;
            if (error == EEXIST) continue;
            return failed_at(error, "make directory " + part, parent, W_OK | X_OK);
        }
        const auto above = open_below(AT_FDCWD, parent, O_RDONLY | O_DIRECTORY);
        if (above && sync_in_folder(*above) != 0) {
            const int error = errno;
            if (!is_sync_unsupported(error)) return folder_error(error, "sync " + parent);
        }
    }
    return {};
}

Result<void> FolderRoot::open(bool create) {
    if (create) {
        TRY(make_with_parents());
    }
    auto opened = open_below(AT_FDCWD, path, O_RDONLY | O_DIRECTORY);
    if (opened) {
        fd = std::move(*opened);
        return {};
    }
    // A reader also sees what systemd hides from the node, which then seems not to exist.
    const bool is_closed = opened.error() == EACCES || opened.error() == ENOENT;
    if (is_closed && !create && list_by_reader(path, "").value_or(std::unexpected(0))) return {};
    return failed(opened.error(), "open " + path, "", R_OK | X_OK);
}

Result<Fd> FolderRoot::open_to_read(const std::string& name) const {
    auto file = open_inside(name, O_RDONLY);
    if (file) keep_access_time(*file);
    if (!file && file.error() == EACCES) {
        if (auto passed = open_by_reader(path, name)) file = std::move(*passed);
    }
    if (!file) return failed(file.error(), "open " + name, name, R_OK);
    return std::move(*file);
}

Result<std::vector<std::string>> FolderRoot::list(const std::string& directory) const {
    auto names = open_inside(directory, O_RDONLY | O_DIRECTORY).and_then(names_in_directory);
    if (!names) return failed(names.error(), "list " + directory, directory, R_OK | X_OK);
    return std::move(*names);
}

Result<std::vector<Folder::Entry>> FolderRoot::list_files(const std::string& directory) const {
    auto files = open_inside(directory, O_RDONLY | O_DIRECTORY).and_then(files_in_directory);
    if (!files && files.error() == EACCES) {
        if (auto passed = list_by_reader(path, directory)) files = std::move(*passed);
    }
    if (!files) return failed(files.error(), "list " + directory, directory, R_OK | X_OK);
    std::vector<Folder::Entry> entries;
    entries.reserve(files->size());
    for (ListedFile& file : *files) entries.push_back({std::move(file.name), file.bytes});
    return entries;
}

Result<void> FolderRoot::sync_dir(const std::string& directory) const {
    const auto opened = open_inside(directory, O_RDONLY | O_DIRECTORY);
    if (opened && sync_in_folder(*opened) == 0) return {};
    const int error = opened ? errno : opened.error();
    if (opened && is_sync_unsupported(error)) return {};
    return failed(error, "sync directory " + directory, directory, R_OK | X_OK);
}

Result<void> FolderRoot::rename(const std::string& from, const std::string& to) const {
    TRY(change("rename ", from,
               [&](int at) { return ::renameat(at, from.c_str(), at, to.c_str()); }));
    if (!needs_file_sync_after_rename(fd)) return {};
    // The directory comes first, so a crash can leave an empty file. In the other order it could
    // leave both names with the same clusters, and removing the old one would free those of the
    // new.
    TRY(sync_dir(directory_above(from)));
    // SMB flushes only a file that is open for writing. A share may refuse that for a finished
    // file, or while a virus scanner has it open. Then its server alone decides when to flush.
    const auto file = open_inside(to, O_WRONLY | O_NOFOLLOW);
    if (!file && (file.error() == EACCES || file.error() == EBUSY)) return {};
    if (file && sync_in_folder(*file) == 0) return {};
    const int error = file ? errno : file.error();
    if (is_sync_unsupported(error)) return {};
    return folder_error(error, "sync " + to);
}

bool FolderRoot::share_directory(const std::string& directory) const {
    (void)::mkdirat(fd.get(), directory.c_str(), S_IRWXU);
    const auto opened = open_inside(directory, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
    return opened && inherit_read_access(*opened);
}

// Lets the group read `model`, the file from which other programs take the modes of their files.
// Returns whether it exists.
bool FolderRoot::share_model(const std::string& model) const {
    const auto file = open_inside(model, O_RDONLY | O_NOFOLLOW);
    struct stat facts{};
    if (!file || ::fstat(file->get(), &facts) != 0) return false;
    if ((facts.st_mode & S_IRGRP) == 0) {
        (void)::fchmod(file->get(), (facts.st_mode & ACCESSPERMS) | S_IRGRP);
    }
    return true;
}

// A file that is being read or written, in several calls. Its methods block, and return whether
// they have finished.
struct FileInSteps {
    Result<bool> read_step(const FolderRoot& root);
    Result<bool> write_step(const FolderRoot& root);

    std::string name;
    std::string bytes = {};
    std::uint64_t offset = 0;  // These two are the range that is asked for when reading.
    std::uint64_t length = 0;
    std::size_t done = 0;
    Fd fd = {};
};

Result<bool> FileInSteps::read_step(const FolderRoot& root) {
    const auto failure = [this](int error) { return folder_error(error, "read " + name); };
    if (!fd) {
        TRY_ASSIGN(fd, root.open_to_read(name));
        const off_t end = ::lseek(fd.get(), 0, SEEK_END);
        if (end < 0) return failure(errno);
        const auto size = static_cast<std::uint64_t>(end);
        bytes.resize(std::min(length, size - std::min(offset, size)));
    }
    const std::size_t wanted = std::min(kFolderStepBytes, bytes.size() - done);
    if (wanted == 0) return true;
    const auto at = static_cast<off_t>(offset + done);
    const ssize_t got = retry([&] { return ::pread(fd.get(), &bytes[done], wanted, at); });
    if (got < 0) return failure(errno);
    done += static_cast<std::size_t>(got);
    if (got == 0) bytes.resize(done);
    return done == bytes.size();
}

// Some file systems, such as NFS and `rclone mount`, send the file or report its failure only when
// it is closed. The latter also takes each descriptor for an upload of its own.
Result<bool> FileInSteps::write_step(const FolderRoot& root) {
    const auto failure = [this](int error) { return folder_error(error, "write " + name); };
    if (!fd) {
        auto made = root.open_inside(name, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW);
        if (!made) {
            return root.failed(made.error(), "create " + name, directory_above(name), W_OK | X_OK);
        }
        fd = std::move(*made);
    }
    if (const std::size_t count = std::min(kFolderStepBytes, bytes.size() - done); count > 0) {
        const ssize_t put = retry([&] { return ::write(fd.get(), &bytes[done], count); });
        if (put <= 0) return failure(put < 0 ? errno : EIO);
        done += static_cast<std::size_t>(put);
    }
    if (done < bytes.size()) {
        // This waits for the step before, and starts this one, so that little is left for fsync().
        // It must be checked, because it consumes the errors that fsync() would report.
        constexpr unsigned kHow = SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE;
        if (::sync_file_range(fd.get(), 0, 0, kHow) == 0 || is_sync_unsupported(errno))
            return false;
        return failure(errno);
    }
    if (sync_in_folder(fd) != 0 && !is_sync_unsupported(errno)) return failure(errno);
    (void)::posix_fadvise(fd.get(), 0, 0, POSIX_FADV_DONTNEED);
    if (::close(fd.release()) != 0) return failure(errno);
    return true;
}

class LinuxFolder final : public Folder {
  public:
    LinuxFolder(std::shared_ptr<DriveCalls> calls, std::shared_ptr<const FolderRoot> root)
        : calls_(std::move(calls)), root_(std::move(root)) {}

    [[nodiscard]] const std::string& path() const override { return root_->path; }

    Task<Result<void>> write(std::string name, std::string bytes) override {
        FileInSteps file{.name = std::move(name), .bytes = std::move(bytes)};
        CO_TRY(co_await in_steps(std::move(file), &FileInSteps::write_step));
        co_return Result<void>{};
    }
    Task<Result<std::string>> read(std::string name, std::uint64_t offset,
                                   std::uint64_t length) override {
        return in_steps({.name = std::move(name), .offset = offset, .length = length},
                        &FileInSteps::read_step);
    }
    Task<Result<void>> drop_cache(std::string name) override {
        return run([root = root_, name]() -> Result<void> {
            TRY_ASSIGN(const Fd file, root->open_to_read(name));
            (void)::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED);
            return {};
        });
    }
    Task<Result<std::vector<std::string>>> list(std::string directory) override {
        return run([root = root_, directory] { return root->list(directory); });
    }
    Task<Result<std::vector<Entry>>> list_files(std::string directory) override {
        return run([root = root_, directory] { return root->list_files(directory); });
    }

    Task<Result<void>> remove(std::string name) override {
        return run([root = root_, name] {
            return root->change("remove ", name,
                                [&](int at) { return ::unlinkat(at, name.c_str(), 0); });
        });
    }
    Task<Result<void>> rename(std::string from, std::string to) override {
        return run([root = root_, from, to] { return root->rename(from, to); });
    }
    Task<Result<void>> make_dir(std::string directory) override {
        return run([root = root_, directory] {
            return root->change("make directory ", directory, [&](int at) {
                return ::mkdirat(at, directory.c_str(), S_IRWXU) == 0 || errno == EEXIST ? 0 : -1;
            });
        });
    }
    Task<Result<void>> sync_dir(std::string directory) override {
        return run([root = root_, directory] { return root->sync_dir(directory); });
    }
    Task<Result<DiskSpace>> space() override {
        return run([root = root_] { return space_of(root->fd.get()); });
    }
    Task<void> share(std::vector<std::string> directories, std::string model) override;
    void cut_off(std::string why) override { calls_->cut_off(std::move(why)); }

  private:
    using Step = Result<bool> (FileInSteps::*)(const FolderRoot&);

    template <class Fn>
    Task<std::invoke_result_t<Fn>> run(Fn fn, CallKind kind = {}) {
        return DriveCalls::run(calls_, std::move(fn), kind);
    }
    // Returns the bytes. The last call closes the file, because that may block too.
    Task<Result<std::string>> in_steps(FileInSteps begun, Step step) {
        const auto file = calls_->own(std::make_shared<FileInSteps>(std::move(begun)));
        const CallKind kind{.is_progress = step == &FileInSteps::write_step};
        for (bool is_finished = false; !is_finished;) {
            auto next = [root = root_, file, step] {
                Result<bool> finished = (*file.*step)(*root);
                if (finished.value_or(true)) file->fd = Fd();
                return finished;
            };
            CO_TRY_ASSIGN(is_finished, co_await run(std::move(next), kind));
        }
        co_return std::move(file->bytes);
    }

    const std::shared_ptr<DriveCalls> calls_;
    const std::shared_ptr<const FolderRoot> root_;
};

// It stops at the first directory that cannot be shared. So the last one tells whether all are, and
// a file system without modes gets no directories that it does not need.
Task<void> LinuxFolder::share(std::vector<std::string> directories, std::string model) {
    HAMSTER_ASSERT(!directories.empty());
    auto look = [root = root_, model, last = directories.back()]() -> Result<bool> {
        if (!root->share_model(model)) return false;
        const auto opened = root->open_inside(last, O_RDONLY | O_DIRECTORY);
        return !opened || !inherits_read_access(*opened);
    };
    Result<bool> goes_on = co_await run(std::move(look));
    for (const std::string& directory : directories) {
        if (!goes_on.value_or(false)) break;
        auto next = [root = root_, directory]() -> Result<bool> {
            return root->share_directory(directory);
        };
        goes_on = co_await run(std::move(next));
    }
}

}  // namespace

Task<Result<std::shared_ptr<Folder>>> open_linux_folder(std::shared_ptr<DriveCalls> calls,
                                                        std::string path, bool create) {
    HAMSTER_ASSERT(calls->is_guarded());
    const auto root = calls->own(std::make_shared<FolderRoot>());
    root->path = std::move(path);
    auto opening = [root, create] { return root->open(create); };
    const CallKind kind;
    CO_TRY(co_await DriveCalls::run(calls, std::move(opening), kind));
    co_return std::make_shared<LinuxFolder>(std::move(calls), root);
}

}  // namespace hamster::runtime::real
