#include "kv/rocksdb_drive.h"

#include <fcntl.h>
#include <rocksdb/file_system.h>
#include <rocksdb/sst_file_manager.h>
#include <rocksdb/system_clock.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include <algorithm>
#include <system_error>
#include <utility>
#include <vector>

#include "kv/cold_reads.h"
#include "kv/rocksdb_files.h"
#include "runtime/real/drives/drives.h"
#include "runtime/real/file.h"

namespace hamster::kv {
namespace {

using rocksdb::FileOptions;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using runtime::real::DriveCalls;
using runtime::real::Fd;
using runtime::real::is_lack_of_descriptors;

// Reports EDQUOT as a lack of space. RocksDB recognizes only ENOSPC, and stops for good after any
// other error. Its status does not keep the errno, so this must run on the thread that makes the
// call.
template <class Fn>
IOStatus map_quota_error(Fn& fn) {
    errno = 0;
    IOStatus status = fn();
    if (!status.IsIOError() || errno != EDQUOT) return status;
    runtime::real::record_quota_refusal();
    IOStatus full = IOStatus::NoSpace(status.getState() == nullptr ? "" : status.getState());
    full.SetRetryable(true);  // as RocksDB does for ENOSPC
    return full;
}

struct DriveAccess {
    std::shared_ptr<DriveCalls> calls;
    std::string root;  // the path that RocksDB uses, and that messages show

    // Rewrites a path so that it leads through the drive's open directory, the anchor. It then
    // names the same file even if another disk is mounted at that path.
    [[nodiscard]] std::string anchored(const std::string& path) const {
        if (calls->anchor().empty() || !path.starts_with(root)) return path;
        return calls->anchor() + path.substr(root.size());
    }
    // `fn` must own all that it uses, because it may outlive this call if the drive hangs.
    template <class Fn>
    IOStatus run(Fn fn) const {
        if (!calls->is_needed()) return readable(map_quota_error(fn));
        auto status = calls->call([fn = std::move(fn)]() mutable { return map_quota_error(fn); });
        if (!status) return IOStatus::IOFenced(calls->refusal().error().context);
        return readable(*std::move(status));
    }
    // Like run(), but repeats `fn` while it fails with an errno for which `may_pass` holds.
    template <class Fn>
    IOStatus repeat(Fn fn, bool (*may_pass)(int) = runtime::real::is_shortage) const {
        const auto attempt = [fn = std::move(fn), may_pass] {
            IOStatus status = fn();
            if (!status.IsIOError() || !may_pass(errno)) return status;
            return IOStatus::Busy(status.ToString());
        };
        while (true) {
            IOStatus status = run(attempt);
            if (!status.IsBusy()) return status;
            runtime::real::block_for_shortage(root + ": " + status.getState());
        }
    }
    // The same for `fn(T*)`.
    template <class T, class Fn>
    IOStatus fetch(T* out, Fn fn) const {
        const auto own = std::make_shared<T>();
        IOStatus status = repeat([own, fn = std::move(fn)] { return fn(own.get()); });
        if (status.ok()) *out = std::move(*own);
        return status;
    }
    // Replaces the anchor in an error message by the path that the operator knows.
    [[nodiscard]] IOStatus readable(IOStatus status) const {
        if (!status.IsIOError() || status.getState() == nullptr) return status;
        std::string text = status.getState();
        const std::size_t at = text.find(calls->anchor());
        if (calls->anchor().empty() || at == std::string::npos) return status;
        text.replace(at, calls->anchor().size(), root);
        IOStatus named = IOStatus::IOError(text);
        if (status.IsNoSpace()) named = IOStatus::NoSpace(text);
        if (status.IsPathNotFound()) named = IOStatus::PathNotFound(text);
        named.SetRetryable(status.GetRetryable());
        return named;
    }
};

IOStatus status_of_errno(int error, const std::string& what) {
    const std::string text = std::system_category().message(error);
    return error == ENOENT ? IOStatus::PathNotFound(what, text) : IOStatus::IOError(what, text);
}

struct ReadFile {
    Fd fd;
    std::string path;
    bool is_direct = false;
    std::vector<char> pages;  // of read_direct()

    void set_direct(bool is_wanted) {
        const int others = ::fcntl(fd.get(), F_GETFL) & ~O_DIRECT;
        is_direct =
            ::fcntl(fd.get(), F_SETFL, others | (is_wanted ? O_DIRECT : 0)) == 0 && is_wanted;
    }
    // As pread(). O_DIRECT takes only whole pages.
    ssize_t read_direct(std::uint64_t offset, std::size_t bytes, char* space) {
        constexpr std::size_t kPage = 4096;
        const std::size_t before = offset % kPage;
        const std::size_t whole = (before + bytes + kPage - 1) / kPage * kPage;
        pages.resize(std::max(pages.size(), whole + kPage));
        char* const first = __builtin_align_up(pages.data(), kPage);
        const ssize_t n = ::pread(fd.get(), first, whole, static_cast<off_t>(offset - before));
        if (n < 0) return n;
        const std::size_t end = std::clamp(static_cast<std::size_t>(n), before, before + bytes);
        return std::copy(first + before, first + end, space) - space;
    }
    IOStatus read(std::uint64_t offset, std::size_t bytes, char* space, std::size_t* got) {
        for (*got = 0; *got < bytes;) {
            const ssize_t n = runtime::real::retry([&] {
                if (is_direct) return read_direct(offset + *got, bytes - *got, space + *got);
                return ::pread(fd.get(), space + *got, bytes - *got,
                               static_cast<off_t>(offset + *got));
            });
            const int error = errno;
            // The file system may only be refusing O_DIRECT, so try again without it.
            if (n < 0 && is_direct && error != EIO) {
                set_direct(false);
                continue;
            }
            if (n < 0) return status_of_errno(error, "read " + path);
            if (n == 0) break;
            *got += static_cast<std::size_t>(n);
        }
        return IOStatus::OK();
    }
};

class TableOnDrive final : public rocksdb::FSRandomAccessFile {
  public:
    TableOnDrive(DriveAccess drive_access, std::shared_ptr<ReadFile> file)
        : drive_access_(std::move(drive_access)), file_(std::move(file)) {}

    IOStatus Read(std::uint64_t offset, std::size_t bytes, const IOOptions& /*options*/,
                  rocksdb::Slice* got, char* space, IODebugContext* /*context*/) const override {
        if (NonBlockingReads::is_on()) return read_warm(offset, bytes, got, space);
        std::size_t size = 0;
        IOStatus status = drive_access_.calls->is_needed()
                              ? read_guarded(offset, bytes, space, &size)
                              : read_here(offset, bytes, space, &size);
        *got = rocksdb::Slice(space, status.ok() ? size : 0);
        return status;
    }
    IOStatus Prefetch(std::uint64_t offset, std::size_t bytes, const IOOptions& /*options*/,
                      IODebugContext* /*context*/) override {
        if (NonBlockingReads::is_on()) return IOStatus::OK();
        return drive_access_.run([file = file_, offset, bytes] {
            (void)::readahead(file->fd.get(), static_cast<off_t>(offset),
                              bytes);  // a read reports any error
            return IOStatus::OK();
        });
    }
    IOStatus InvalidateCache(std::size_t offset, std::size_t bytes) override {
        return drive_access_.run([file = file_, offset, bytes] {
            (void)::posix_fadvise(file->fd.get(), static_cast<off_t>(offset),
                                  static_cast<off_t>(bytes), POSIX_FADV_DONTNEED);
            return IOStatus::OK();
        });
    }
    void Hint(AccessPattern pattern) override {
        (void)::posix_fadvise(file_->fd.get(), 0, 0,
                              pattern == kRandom ? POSIX_FADV_RANDOM : POSIX_FADV_NORMAL);
    }

  private:
    // Serves a read that must not block, only from the page cache. On a guarded drive it always
    // refuses, because even this call can block on a device that hangs.
    IOStatus read_warm(std::uint64_t offset, std::size_t bytes, rocksdb::Slice* got,
                       char* space) const {
        const iovec whole{space, bytes};
        const bool is_read = !drive_access_.calls->is_needed() && NonBlockingReads::check() &&
                             ::preadv2(file_->fd.get(), &whole, 1, static_cast<off_t>(offset),
                                       RWF_NOWAIT) == static_cast<ssize_t>(bytes);
        *got = rocksdb::Slice(space, is_read ? bytes : 0);
        if (is_read) return IOStatus::OK();
        NonBlockingReads::record_cold();
        return IOStatus::Busy();
    }
    IOStatus read_here(std::uint64_t offset, std::size_t bytes, char* space,
                       std::size_t* size) const {
        IOStatus status = file_->read(offset, bytes, space, size);
        if (status.ok() || !runtime::real::is_shortage(errno)) return status;
        return read_guarded(offset, bytes, space, size);  // which repeats it
    }
    IOStatus read_guarded(std::uint64_t offset, std::size_t bytes, char* space,
                          std::size_t* size) const {
        return drive_access_.fetch(size, [file = file_, calls = drive_access_.calls, offset, bytes,
                                          space](std::size_t* got) {
            base::Buffer large;
            char* const own =
                reinterpret_cast<char*>(runtime::real::scratch_buffer(bytes, &large).data());
            IOStatus status = file->read(offset, bytes, own, got);
            // `space` is the caller's, so it is filled only if the caller still waits.
            calls->borrow([&] { std::copy_n(own, *got, space); });
            return status;
        });
    }

    const DriveAccess drive_access_;
    const std::shared_ptr<ReadFile> file_;
};

class SequenceOnDrive final : public rocksdb::FSSequentialFile {
  public:
    explicit SequenceOnDrive(std::unique_ptr<rocksdb::FSRandomAccessFile> file)
        : file_(std::move(file)) {}
    IOStatus Read(std::size_t bytes, const IOOptions& options, rocksdb::Slice* got, char* space,
                  IODebugContext* context) override {
        IOStatus status = file_->Read(offset_, bytes, options, got, space, context);
        offset_ += got->size();
        return status;
    }
    IOStatus Skip(std::uint64_t bytes) override {
        offset_ += bytes;
        return IOStatus::OK();
    }

  private:
    const std::unique_ptr<rocksdb::FSRandomAccessFile> file_;
    std::uint64_t offset_ = 0;
};

class WritableOnDrive final : public rocksdb::FSWritableFile {
  public:
    WritableOnDrive(DriveAccess drive_access, std::shared_ptr<rocksdb::FSWritableFile> file)
        : drive_access_(std::move(drive_access)), file_(std::move(file)) {}

    using FSWritableFile::Append;
    IOStatus Append(const rocksdb::Slice& data, const IOOptions& /*options*/,
                    IODebugContext* /*context*/) override {
        IOStatus status = drive_access_.run(
            [file = file_, own = data.ToString()] { return file->Append(own, {}, nullptr); });
        if (status.ok()) size_ += data.size();
        return status;
    }
    IOStatus Truncate(std::uint64_t size, const IOOptions& /*options*/,
                      IODebugContext* /*context*/) override {
        size_ = size;
        return drive_access_.run(
            [file = file_, size] { return file->Truncate(size, {}, nullptr); });
    }
    IOStatus Close(const IOOptions& /*options*/, IODebugContext* /*context*/) override {
        return drive_access_.run([file = file_] { return file->Close({}, nullptr); });
    }
    IOStatus Flush(const IOOptions& /*options*/, IODebugContext* /*context*/) override {
        return drive_access_.run([file = file_] { return file->Flush({}, nullptr); });
    }
    IOStatus Sync(const IOOptions& /*options*/, IODebugContext* /*context*/) override {
        return drive_access_.run([file = file_] { return file->Sync({}, nullptr); });
    }
    IOStatus Fsync(const IOOptions& /*options*/, IODebugContext* /*context*/) override {
        return drive_access_.run([file = file_] { return file->Fsync({}, nullptr); });
    }
    IOStatus RangeSync(std::uint64_t offset, std::uint64_t bytes, const IOOptions& /*options*/,
                       IODebugContext* /*context*/) override {
        return drive_access_.run(
            [file = file_, offset, bytes] { return file->RangeSync(offset, bytes, {}, nullptr); });
    }
    std::uint64_t GetFileSize(const IOOptions& /*options*/, IODebugContext* /*context*/) override {
        return size_;
    }

  private:
    const DriveAccess drive_access_;
    const std::shared_ptr<rocksdb::FSWritableFile> file_;
    std::uint64_t size_ = 0;
};

class FolderOnDrive final : public rocksdb::FSDirectory {
  public:
    FolderOnDrive(DriveAccess drive_access, std::shared_ptr<rocksdb::FSDirectory> folder)
        : drive_access_(std::move(drive_access)), folder_(std::move(folder)) {}
    IOStatus Fsync(const IOOptions& /*options*/, IODebugContext* /*context*/) override {
        return drive_access_.run([folder = folder_] { return folder->Fsync({}, nullptr); });
    }
    IOStatus FsyncWithDirOptions(const IOOptions& /*options*/, IODebugContext* /*context*/,
                                 const rocksdb::DirFsyncOptions& given) override {
        rocksdb::DirFsyncOptions how = given;
        how.renamed_new_name = drive_access_.anchored(how.renamed_new_name);
        // On btrfs it opens the renamed file.
        return drive_access_.repeat(
            [folder = folder_, how] { return folder->FsyncWithDirOptions({}, nullptr, how); },
            is_lack_of_descriptors);
    }
    IOStatus Close(const IOOptions& /*options*/, IODebugContext* /*context*/) override {
        return IOStatus::OK();  // the destructor closes it
    }

  private:
    const DriveAccess drive_access_;
    const std::shared_ptr<rocksdb::FSDirectory> folder_;
};

// RocksDB remembers its locks by path, and a later drive may get the same anchor path. So a lock
// must be released even after its drive was cut off.
struct SystemLock {
    ~SystemLock() { give_back().PermitUncheckedError(); }
    IOStatus give_back() {
        return lock == nullptr ? IOStatus::OK()
                               : files->UnlockFile(std::exchange(lock, nullptr), {}, nullptr);
    }
    std::shared_ptr<rocksdb::FileSystem> files = rocksdb::FileSystem::Default();
    rocksdb::FileLock* lock = nullptr;
};

struct LockOnDrive final : rocksdb::FileLock {
    std::shared_ptr<SystemLock> held;
};

// Deliberately not a FileSystemWrapper: a call that is not implemented here is refused, and cannot
// bypass the drive.
class FilesOnDrive final : public rocksdb::FileSystem {
  public:
    explicit FilesOnDrive(DriveAccess drive_access) : drive_access_(std::move(drive_access)) {}
    [[nodiscard]] const char* Name() const override { return "FilesOnDrive"; }
    void SupportedOps(std::int64_t& operations) override { operations = 0; }

    IOStatus NewRandomAccessFile(const std::string& path, const FileOptions& options,
                                 std::unique_ptr<rocksdb::FSRandomAccessFile>* out,
                                 IODebugContext* /*context*/) override {
        const auto file = drive_access_.calls->own(std::make_shared<ReadFile>(Fd(), path));
        const bool is_direct = options.io_options.property_bag.contains(kBypassPageCache);
        IOStatus status =
            drive_access_.repeat([file, is_direct, at = drive_access_.anchored(path)] {
                const int fd =
                    runtime::real::retry([&] { return ::open(at.c_str(), O_RDONLY | O_CLOEXEC); });
                const int error = errno;
                if (fd < 0) return status_of_errno(error, "open " + file->path);
                file->fd = Fd(fd);
                runtime::real::keep_access_time(file->fd);
                if (is_direct) file->set_direct(true);
                return IOStatus::OK();
            });
        if (status.ok()) *out = std::make_unique<TableOnDrive>(drive_access_, file);
        return status;
    }
    IOStatus NewSequentialFile(const std::string& path, const FileOptions& options,
                               std::unique_ptr<rocksdb::FSSequentialFile>* out,
                               IODebugContext* context) override {
        std::unique_ptr<rocksdb::FSRandomAccessFile> file;
        IOStatus status = NewRandomAccessFile(path, options, &file, context);
        if (status.ok()) *out = std::make_unique<SequenceOnDrive>(std::move(file));
        return status;
    }
    IOStatus NewWritableFile(const std::string& path, const FileOptions& options,
                             std::unique_ptr<rocksdb::FSWritableFile>* out,
                             IODebugContext* /*context*/) override {
        std::unique_ptr<rocksdb::FSWritableFile> file;
        IOStatus status = drive_access_.fetch(
            &file, [files = files_, at = drive_access_.anchored(path), options](auto* made) {
                return files->NewWritableFile(at, options, made, nullptr);
            });
        if (!status.ok()) return status;
        *out = std::make_unique<WritableOnDrive>(
            drive_access_, drive_access_.calls->own(std::shared_ptr(std::move(file))));
        return status;
    }
    IOStatus NewDirectory(const std::string& path, const IOOptions& /*options*/,
                          std::unique_ptr<rocksdb::FSDirectory>* out,
                          IODebugContext* /*context*/) override {
        std::unique_ptr<rocksdb::FSDirectory> folder;
        IOStatus status = ask(&FileSystem::NewDirectory, path, &folder);
        if (!status.ok()) return status;
        *out = std::make_unique<FolderOnDrive>(
            drive_access_, drive_access_.calls->own(std::shared_ptr(std::move(folder))));
        return status;
    }
    IOStatus LockFile(const std::string& path, const IOOptions& /*options*/,
                      rocksdb::FileLock** out, IODebugContext* /*context*/) override {
        auto lock = std::make_unique<LockOnDrive>();
        lock->held = drive_access_.calls->own(std::make_shared<SystemLock>());
        const auto take = [held = lock->held, at = drive_access_.anchored(path)] {
            // RocksDB opens the lock file under a mutex that all stores share. Opening it here
            // first makes only this thread wait for a slow device.
            (void)Fd(::open(at.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR));
            return held->files->LockFile(at, {}, &held->lock, nullptr);
        };
        IOStatus status = drive_access_.repeat(take, is_lack_of_descriptors);  // EAGAIN: it is held
        *out = status.ok() ? lock.release() : nullptr;
        return status;
    }
    IOStatus UnlockFile(rocksdb::FileLock* given, const IOOptions& /*options*/,
                        IODebugContext* /*context*/) override {
        const std::unique_ptr<LockOnDrive> lock(static_cast<LockOnDrive*>(given));
        return drive_access_.run([held = lock->held] { return held->give_back(); });
    }
    IOStatus RenameFile(const std::string& from, const std::string& to,
                        const IOOptions& /*options*/, IODebugContext* /*context*/) override {
        return drive_access_.run([files = files_, source = drive_access_.anchored(from),
                                  target = drive_access_.anchored(to)] {
            return files->RenameFile(source, target, {}, nullptr);
        });
    }
    IOStatus FileExists(const std::string& path, const IOOptions& /*options*/,
                        IODebugContext* /*context*/) override {
        return tell(&FileSystem::FileExists, path);
    }
    IOStatus DeleteFile(const std::string& path, const IOOptions& /*options*/,
                        IODebugContext* /*context*/) override {
        return tell(&FileSystem::DeleteFile, path);
    }
    IOStatus CreateDir(const std::string& path, const IOOptions& /*options*/,
                       IODebugContext* /*context*/) override {
        return tell(&FileSystem::CreateDir, path);
    }
    IOStatus CreateDirIfMissing(const std::string& path, const IOOptions& /*options*/,
                                IODebugContext* /*context*/) override {
        return tell(&FileSystem::CreateDirIfMissing, path);
    }
    IOStatus DeleteDir(const std::string& path, const IOOptions& /*options*/,
                       IODebugContext* /*context*/) override {
        return tell(&FileSystem::DeleteDir, path);
    }
    IOStatus GetChildren(const std::string& path, const IOOptions& /*options*/,
                         std::vector<std::string>* out, IODebugContext* /*context*/) override {
        return ask(&FileSystem::GetChildren, path, out);
    }
    IOStatus GetFileSize(const std::string& path, const IOOptions& /*options*/, std::uint64_t* out,
                         IODebugContext* /*context*/) override {
        return ask(&FileSystem::GetFileSize, path, out);
    }
    IOStatus GetFileModificationTime(const std::string& path, const IOOptions& /*options*/,
                                     std::uint64_t* out, IODebugContext* /*context*/) override {
        return ask(&FileSystem::GetFileModificationTime, path, out);
    }
    IOStatus GetFreeSpace(const std::string& path, const IOOptions& /*options*/, std::uint64_t* out,
                          IODebugContext* /*context*/) override {
        return ask(&FileSystem::GetFreeSpace, path, out);
    }
    IOStatus IsDirectory(const std::string& path, const IOOptions& /*options*/, bool* out,
                         IODebugContext* /*context*/) override {
        return ask(&FileSystem::IsDirectory, path, out);
    }
    IOStatus GetAbsolutePath(const std::string& path, const IOOptions& /*options*/,
                             std::string* out, IODebugContext* /*context*/) override {
        *out = path;
        return IOStatus::OK();
    }
    IOStatus GetTestDirectory(const IOOptions& /*options*/, std::string* /*out*/,
                              IODebugContext* /*context*/) override {
        return IOStatus::NotSupported();
    }
    [[nodiscard]] FileOptions OptimizeForManifestWrite(const FileOptions& options) const override {
        return files_->OptimizeForManifestWrite(options);
    }
    [[nodiscard]] FileOptions OptimizeForLogWrite(
        const FileOptions& options, const rocksdb::DBOptions& of_store) const override {
        return files_->OptimizeForLogWrite(options, of_store);
    }

  private:
    template <class Method>
    IOStatus tell(Method method, const std::string& path) {
        return drive_access_.run([files = files_, method, at = drive_access_.anchored(path)] {
            return (*files.*method)(at, IOOptions(), nullptr);
        });
    }
    template <class Method, class T>
    IOStatus ask(Method method, const std::string& path, T* out) {
        return drive_access_.fetch(
            out, [files = files_, method, at = drive_access_.anchored(path)](T* answer) {
                return (*files.*method)(at, IOOptions(), answer, nullptr);
            });
    }

    const DriveAccess drive_access_;
    const std::shared_ptr<FileSystem> files_ = Default();
};

// RocksDB asks for the size of each new table while it holds the lock that readers and writers
// need. It adds the sizes up for limits that we do not set.
class SizelessFiles final : public rocksdb::FileSystemWrapper {
  public:
    using FileSystemWrapper::FileSystemWrapper;
    [[nodiscard]] const char* Name() const override { return "SizelessFiles"; }
    IOStatus GetFileSize(const std::string& /*path*/, const IOOptions& /*options*/,
                         std::uint64_t* out, IODebugContext* /*context*/) override {
        *out = 0;
        return IOStatus::OK();
    }
};

// RocksDB sleeps for a second after a background job has failed, and the loop that closes the store
// would wait for that. This clock ends the sleep when the drive is cut off.
class ClockOfDrive final : public rocksdb::SystemClockWrapper {
  public:
    explicit ClockOfDrive(std::shared_ptr<DriveCalls> calls)
        : SystemClockWrapper(Default()), calls_(std::move(calls)) {}
    [[nodiscard]] const char* Name() const override { return "ClockOfDrive"; }
    void SleepForMicroseconds(int left_us) override {
        constexpr int kStepUs = 5000;
        for (; left_us > 0; left_us -= kStepUs) {
            target_->SleepForMicroseconds(std::min(left_us, kStepUs));
            if (calls_->is_cut_off()) return;
        }
    }

  private:
    const std::shared_ptr<DriveCalls> calls_;
};

// Gives a store its own background threads. All stores of a process share those of RocksDB, so one
// disk that hangs would block them, and RocksDB throws if it cannot start one.
class EnvOnDrive final : public rocksdb::EnvWrapper {
  public:
    EnvOnDrive(std::unique_ptr<rocksdb::Env> below, std::shared_ptr<runtime::Drive> drive)
        : EnvWrapper(std::move(below)), drive_(std::move(drive)) {
        file_system_ = target()->GetFileSystem();
        system_clock_ = std::make_shared<ClockOfDrive>(runtime::real::calls_of(drive_.get()));
    }
    [[nodiscard]] const char* Name() const override { return "EnvOnDrive"; }
    void Schedule(void (*work)(void*), void* state, Priority priority, void* /*tag*/,
                  void (* /*drop*/)(void*)) override {
        threads(priority).post([work, state] { work(state); });
    }
    // RocksDB calls this when it opens a store. It keeps flushes apart from compactions only if its
    // own pool for them has a thread.
    void IncBackgroundThreadsIfNeeded(int /*count*/, Priority priority) override {
        target()->IncBackgroundThreadsIfNeeded(1, priority);
        threads(priority).start();
    }

  private:
    // With few spare threads, one pool would leave a flush waiting behind a long compaction.
    runtime::real::ElasticThreadPool& threads(Priority priority) {
        return priority == HIGH ? flushes_ : compactions_;
    }

    static constexpr std::size_t kFlushThreads = 3;  // they also delete files
    static constexpr std::size_t kCompactionThreads =
        8;  // Options::background_jobs limits them too
    const std::shared_ptr<runtime::Drive> drive_;
    runtime::real::ElasticThreadPool flushes_{"drive-flush", kFlushThreads};
    runtime::real::ElasticThreadPool compactions_{"drive-rocksdb", kCompactionThreads};
};

}  // namespace

std::unique_ptr<rocksdb::Env> env_on_drive(std::shared_ptr<runtime::Drive> drive) {
    std::shared_ptr<DriveCalls> calls = runtime::real::calls_of(drive.get());
    if (calls == nullptr) return nullptr;
    const DriveAccess drive_access{std::move(calls), drive->disk().real_path("")};
    const auto plain = rocksdb::NewCompositeEnv(std::make_shared<FilesOnDrive>(drive_access));
    return std::make_unique<EnvOnDrive>(guarded_env(plain.get()), std::move(drive));
}

void tune_for_drive(rocksdb::Options* options) {
    const auto files = std::make_shared<SizelessFiles>(options->env->GetFileSystem());
    options->sst_file_manager.reset(
        rocksdb::NewSstFileManager(options->env, files, options->info_log));
}

}  // namespace hamster::kv
