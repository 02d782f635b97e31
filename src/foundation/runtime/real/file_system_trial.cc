#include "runtime/real/file_system_trial.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cstdio>

#include "runtime/real/drives/devices.h"
#include "runtime/real/os.h"
#include "runtime/real/unix_socket.h"

namespace hamster::runtime::real {

namespace {

constexpr const char* kTrialLock = "lock";
constexpr const char* kTrialSource = "new";
constexpr const char* kTrialTarget = "old";
constexpr const char* kTrialSocket = "socket";
constexpr mode_t kTrialFileMode = 0600;

struct TrialPlace {
    Fd folder;
    std::string path;
};

Result<Fd> open_trial_file(const TrialPlace& place, const char* name) {
    Fd file(::openat(place.folder.get(), name, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC,
                     kTrialFileMode));
    if (!file) return os_error(errno, "create a file in " + place.path);
    return file;
}

// Returns false if the call has failed because the file system lacks it. Other errors, such as
// those of a full or failing disk, say nothing about that.
Result<bool> is_call_supported(int result, const TrialPlace& place) {
    if (result == 0) return true;
    if (std::ranges::contains(std::array{EPERM, EINVAL, ENOSYS, EOPNOTSUPP, ENOLCK}, errno))
        return false;
    return os_error(errno, "try the file system in " + place.path);
}

// The caller holds the lock, if the file system has locks.
Result<bool> lock_excludes_others(const TrialPlace& place) {
    TRY_ASSIGN(const Fd second, open_trial_file(place, kTrialLock));
    return ::flock(second.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
}

// Only the outcome counts. Mount options may keep other users out although chmod() fails, and a
// group that they or an ACL let in is the operator's choice.
Result<bool> keeps_files_private(const TrialPlace& place) {
    TRY_ASSIGN(const Fd file, open_trial_file(place, kTrialTarget));
    TRY(is_call_supported(::fchmod(file.get(), kTrialFileMode), place));
    struct stat facts{};
    if (::fstat(file.get(), &facts) != 0) return os_error(errno, "look into " + place.path);
    return (facts.st_mode & (S_IROTH | S_IWOTH)) == 0;
}

Result<bool> replaces_by_rename(const TrialPlace& place) {
    TRY(open_trial_file(place, kTrialTarget));
    TRY(open_trial_file(place, kTrialSource));
    const int result =
        ::renameat(place.folder.get(), kTrialSource, place.folder.get(), kTrialTarget);
    if (result != 0 && errno == EEXIST) return false;
    return is_call_supported(result, place);
}

Result<bool> syncs_folders(const TrialPlace& place) {
    return is_call_supported(::fsync(place.folder.get()), place);
}

Result<bool> holds_sockets(const TrialPlace& place) {
    const auto listener = listen_unix(place.path + "/" + kTrialSocket, 1);
    if (listener || listener.error().code == Code::kUnsupported) return listener.has_value();
    return std::unexpected(listener.error());
}

Result<std::string> find_lacks(const TrialPlace& place) {
    struct Need {
        Result<bool> (*is_met)(const TrialPlace&);
        const char* lack;
    };
    constexpr std::array kNeeds{
        Need{keeps_files_private, "keeps no file modes, so every user could read the keys"},
        Need{holds_sockets, "holds no socket, through which commands reach the node"},
        Need{lock_excludes_others, "has no locks, which keep a second node out"},
        Need{replaces_by_rename, "cannot replace a file in one step"},
        Need{syncs_folders, "cannot sync a folder, so a power cut could lose files"}};
    std::string lacks;
    for (const Need& need : kNeeds) {
        TRY_ASSIGN(const bool is_met, need.is_met(place));
        if (!is_met) lacks.append(lacks.empty() ? "" : ", and ").append(need.lack);
    }
    return lacks;
}

// The lock also keeps two trials in one directory apart.
Result<std::string> find_lacks_under_lock(const TrialPlace& place) {
    TRY_ASSIGN(const Fd lock, open_trial_file(place, kTrialLock));
    const int locked = ::flock(lock.get(), LOCK_EX | LOCK_NB);
    if (locked != 0 && errno == EWOULDBLOCK)
        return fail(Code::kConflict, "another process uses " + place.path);
    return find_lacks(place);
}

// The file systems by which Docker Desktop, Podman, OrbStack, Lima and WSL show the host's folders.
bool is_type_of_host_share(std::string_view type) {
    constexpr auto kTypes = std::to_array<std::string_view>(
        {"virtiofs", "fakeowner", "fuse.grpcfuse", "fuse.osxfs", "fuse.sshfs", "9p"});
    return std::ranges::contains(kTypes, type);
}

}  // namespace

Result<FileSystemTrial> run_file_system_trial(int directory, const std::string& path) {
    const std::string name(kTrialFolder);
    TrialPlace place{Fd(), path + "/" + name};
    if (::mkdirat(directory, name.c_str(), S_IRWXU) != 0 && errno != EEXIST)
        return os_error(errno, "make directory " + place.path);
    place.folder =
        Fd(::openat(directory, name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    if (!place.folder) return os_error(errno, "open " + place.path);
    const auto lacks = find_lacks_under_lock(place);
    if (lacks || lacks.error().code != Code::kConflict) {
        for (const char* file : {kTrialSocket, kTrialSource, kTrialTarget, kTrialLock})
            (void)::unlinkat(place.folder.get(), file, 0);
        (void)::unlinkat(directory, name.c_str(), AT_REMOVEDIR);
    }
    if (!lacks) return std::unexpected(lacks.error());
    return FileSystemTrial{*lacks, is_type_of_host_share(file_system_type_of(path))};
}

}  // namespace hamster::runtime::real
