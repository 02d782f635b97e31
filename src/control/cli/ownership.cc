#include "cli/ownership.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <optional>
#include <sstream>
#include <system_error>
#include <utility>
#include <vector>

#include "cluster/trust/trust.h"
#include "meta/snapshots/checkpoint_file.h"
#include "node/bucket_folders.h"
#include "node/data_dir.h"
#include "runtime/real/descriptors.h"
#include "runtime/real/ignored_names.h"
#include "runtime/real/local_process.h"
#include "runtime/real/unix_socket.h"

namespace hamster::cli {

namespace {

using runtime::real::user_name;

std::optional<uid_t> owner_of(const std::string& path) {
    struct stat status{};
    if (::lstat(path.c_str(), &status) != 0) return std::nullopt;
    return status.st_uid;
}

// The format file identifies a node's data directory, and exists once that is initialized.
std::optional<uid_t> owner_of_format(const std::string& data_dir) {
    return owner_of(data_dir + "/" + std::string(node::kFormatFile));
}

// The trailing slash makes lstat() follow a symbolic link to the directory.
std::optional<uid_t> owner_of_directory(const std::string& data_dir) {
    return owner_of(data_dir + "/");
}

std::string how_to_run_as(uid_t owner) {
    if (owner == 0) return "Run hamster as root";
    if (user_name(owner) == std::to_string(owner)) {  // runuser takes only names
        return fmt::format(
            "Run hamster as user {0}. Root can do this with: setpriv --reuid={0} --regid={0} "
            "--clear-groups hamster ...",
            owner);
    }
    return fmt::format(
        "Run hamster as user {0}. Root can do this with: runuser -u {0} -- hamster ...",
        user_name(owner));
}

bool is_refused(const std::string& path, int wanted) {
    return ::faccessat(AT_FDCWD, path.c_str(), wanted, AT_EACCESS) != 0 && errno == EACCES;
}

bool is_inaccessible(const std::string& path, bool is_directory) {
    return is_refused(path, R_OK | W_OK | (is_directory ? X_OK : 0));
}

// Calls `judge(path, is_directory)` for all that hamster may have made, until it says stop.
template <typename Judge>
void walk(const std::string& data_dir, Judge judge) {
    std::error_code ended;
    std::filesystem::recursive_directory_iterator entry(data_dir, ended);
    for (; !ended && entry != std::filesystem::end(entry); entry.increment(ended)) {
        std::error_code ignored;
        const bool is_directory =
            entry->symlink_status(ignored).type() == std::filesystem::file_type::directory;
        const std::string name = entry->path().filename().string();
        const bool is_bucket = is_directory && entry.depth() == 0 &&
                               node::may_be_bucket_folder(name) &&
                               std::filesystem::is_empty(entry->path(), ignored);
        if (is_bucket || name == "lost+found" || name == node::kControlSocket ||
            runtime::real::is_ignored_name(name)) {
            if (is_directory) entry.disable_recursion_pending();
            continue;
        }
        if (!judge(entry->path().string(), is_directory)) return;
    }
}

bool is_empty(const std::string& data_dir) {
    if (is_refused(data_dir, R_OK | X_OK)) return false;  // cannot be told
    bool has_files = false;
    walk(data_dir, [&has_files](const std::string&, bool) {
        has_files = true;
        return false;
    });
    return !has_files;
}

// Advice for this user about a part of the directory that belongs to `owner`. It suggests chown
// only if the user already owns some of it, or if it is a new, empty disk, which belongs to root.
std::string advice_on_access(const std::string& data_dir, uid_t owner) {
    const uid_t self = ::geteuid();
    const bool is_partly_own =
        owner_of_directory(data_dir) == self || owner_of_format(data_dir) == self;
    if (!is_partly_own && (owner != 0 || !is_empty(data_dir))) return how_to_run_as(owner);
    return fmt::format(
        "Stop the node if it runs. Then, as root, give the whole directory to user {0}: "
        "chown -R {1}:{2} {3}",
        user_name(self), self, ::getegid(), data_dir);
}

// The advice uses numeric ids, because the host does not know the user names of an image.
std::string advice_for_container(uid_t owner) {
    const std::string give = fmt::format(
        "In a container: on the host, run `chown -R {}:{}` on the directory that is mounted",
        ::geteuid(), ::getegid());
    if (owner == 0) return give;
    return fmt::format("{}, or run the container as its owner, with `user: \"{}\"`", give, owner);
}

// Of /etc/passwd or /etc/group: the lines that have at least four fields.
std::vector<std::vector<std::string>> account_rows(const char* path) {
    std::vector<std::vector<std::string>> rows;
    std::ifstream file(path);
    for (std::string line; std::getline(file, line);) {
        std::istringstream fields(line);
        std::vector<std::string> row;
        for (std::string field; std::getline(fields, field, ':');) row.push_back(field);
        if (row.size() >= 4) rows.push_back(std::move(row));
    }
    return rows;
}

// As numbers in text, the user's own group first. Never empty.
std::vector<std::string> groups_of_owner(const struct stat& directory) {
    const std::string name = user_name(directory.st_uid);
    std::vector<std::string> groups{std::to_string(directory.st_gid)};
    for (const auto& row : account_rows("/etc/passwd")) {
        if (row[0] == name) groups.front() = row[3];
    }
    for (const auto& row : account_rows("/etc/group")) {
        if (("," + row[3] + ",").contains("," + name + ",")) groups.push_back(row[2]);
    }
    return groups;
}

// On file systems that give every file to one user it does no harm to be root.
bool makes_files_of(uid_t owner, const std::string& data_dir) {
    const int file = ::open(data_dir.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
    // If it cannot be told, nothing speaks against it. But a node makes room on a full disk.
    if (file < 0) return errno != ENOSPC && errno != EDQUOT;
    struct stat status{};
    const bool is_same = ::fstat(file, &status) == 0 && status.st_uid == owner;
    ::close(file);
    return is_same;
}

Result<void> check_as_root(const std::string& data_dir) {
    auto owner = owner_of_format(data_dir);
    if (!owner) owner = owner_of_directory(data_dir);  // there is no store yet
    if (!owner || *owner == 0) return {};
    bool has_files_of_root = false;  // then root runs this node, and has for long
    walk(data_dir, [&](const std::string& path, bool) {
        has_files_of_root = owner_of(path) == 0;
        return !has_files_of_root;
    });
    if (has_files_of_root || makes_files_of(*owner, data_dir)) return {};
    return fail(Code::kDenied,
                fmt::format("{} belongs to user {}, who could not open the files that root makes "
                            "there. Nothing has been changed. {}",
                            data_dir, user_name(*owner), how_to_run_as(*owner)));
}

std::optional<struct stat> owner_to_become(const std::string& data_dir) {
    struct stat owner{};
    const std::string format = data_dir + "/" + std::string(node::kFormatFile);
    if (::geteuid() != 0 || check_as_root(data_dir) || ::lstat(format.c_str(), &owner) != 0) {
        return std::nullopt;
    }
    return owner;
}

Result<void> become_owner(const struct stat& owner) {
    if (::setgroups(0, nullptr) != 0 || ::setgid(owner.st_gid) != 0 ||
        ::setuid(owner.st_uid) != 0) {
        return fail(Code::kDenied, "root cannot become user " + user_name(owner.st_uid));
    }
    ::umask(S_IRWXG | S_IRWXO);
    return {};
}

using BackupFile = std::unique_ptr<std::FILE, decltype(&std::fclose)>;
using OpenBackup = std::map<std::string, BackupFile>;  // by the name of the file

Result<void> add_to_backup(OpenBackup* all, const std::filesystem::path& path, int flags) {
    const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | flags);
    BackupFile opened(fd < 0 ? nullptr : ::fdopen(fd, "r"), std::fclose);
    struct stat status{};
    if (!opened || ::fstat(fd, &status) != 0 || !S_ISREG(status.st_mode)) {
        return fail(Code::kNotFound, fmt::format("there is no file {}", path.string()));
    }
    all->emplace(path.filename().string(), std::move(opened));
    return {};
}

// Opens a backup of the metadata, and the copies of RocksDB table files that it names. The operator
// has not named those, so root must not follow a link in their place.
Result<OpenBackup> open_backup(const std::filesystem::path& file) {
    constexpr std::size_t kLongestTableList = 65 << 20;
    OpenBackup all;
    TRY(add_to_backup(&all, file, 0));
    std::string start(kLongestTableList, '\0');
    const ssize_t got = ::pread(::fileno(all.begin()->second.get()), start.data(), start.size(), 0);
    if (got < 0) return fail(Code::kIo, fmt::format("{} cannot be read", file.string()));
    start.resize(static_cast<std::size_t>(got));
    runtime::real::raise_descriptor_limit();
    for (const std::string& name : meta::copies_named_in(start)) {
        TRY(add_to_backup(&all, file.parent_path() / name, O_NOFOLLOW));
    }
    return all;
}

// The folder may hold other secrets of root, which the node's user must not get.
Result<OpenBackup> open_key_files(const std::filesystem::path& folder) {
    std::error_code ignored;
    if (!std::filesystem::is_directory(folder, ignored)) {
        return fail(Code::kNotFound, fmt::format("there is no folder {}", folder.string()));
    }
    OpenBackup all;
    for (const std::string_view name :
         {node::kFormatFile, cluster::kNodeKeyFile, cluster::kNodeCertificateFile, cluster::kCaFile,
          cluster::kOtherCaFile, cluster::kSecretFile}) {
        // The step that reads the copies says which files are missing.
        [[maybe_unused]] const auto added = add_to_backup(&all, folder / name, O_NOFOLLOW);
    }
    return all;
}

bool copy_backup(const OpenBackup& from, const std::filesystem::path& folder) {
    constexpr std::size_t kAtOnce = 1 << 30;
    std::error_code error;
    std::filesystem::remove_all(folder, error);  // a leftover
    if (!std::filesystem::create_directory(folder, error)) return false;
    for (const auto& [name, file] : from) {
        const BackupFile to(std::fopen((folder / name).c_str(), "wxe"), std::fclose);
        if (!to) return false;
        ssize_t sent = 1;
        while (sent > 0)
            sent = ::sendfile(::fileno(to.get()), ::fileno(file.get()), nullptr, kAtOnce);
        if (sent < 0) return false;
    }
    return true;
}

// If this makes copies, the path that it returns is that of their folder.
Result<ReadableFile> copy_for_owner(const std::string& data_dir, const std::string& file,
                                    Result<OpenBackup> (*open)(const std::filesystem::path&)) {
    std::error_code error;
    const std::string path = std::filesystem::absolute(file, error).string();
    if (::geteuid() != 0 && is_refused(path, R_OK)) {
        return fail(Code::kDenied,
                    fmt::format("user {} may not read {}. Run the same command as root: it goes on "
                                "as the owner of the data directory",
                                user_name(::geteuid()), file));
    }
    const auto owner = owner_to_become(data_dir);
    if (!owner) return ReadableFile{path, {}};
    // The files are opened as root, since the owner may not be able to read them. They are copied
    // as the owner, so that the node can open the copies.
    TRY_ASSIGN(const OpenBackup from, open(file));
    TRY(become_owner(*owner));
    const std::string copy = std::filesystem::absolute(data_dir + "/backup.tmp", error).string();
    if (copy_backup(from, copy)) return ReadableFile{copy, copy};
    std::filesystem::remove_all(copy, error);
    return fail(Code::kIo, fmt::format("{} cannot be copied to {}: is there space?", file, copy));
}

}  // namespace

std::optional<std::string> why_owner_cannot_read(const std::string& data_dir,
                                                 const std::string& file) {
    struct stat directory{};
    std::error_code ignored;
    if (::geteuid() != 0 || ::stat(data_dir.c_str(), &directory) != 0 || directory.st_uid == 0 ||
        !std::filesystem::is_regular_file(file, ignored)) {
        return std::nullopt;
    }
    const std::vector<std::string> groups = groups_of_owner(directory);
    for (std::filesystem::path path :
         {std::filesystem::canonical(file, ignored), std::filesystem::absolute(file, ignored)}) {
        for (; path.has_relative_path(); path = path.parent_path()) {
            struct stat status{};
            if (::stat(path.c_str(), &status) != 0 || status.st_uid == directory.st_uid) continue;
            const bool is_folder = S_ISDIR(status.st_mode);
            const bool is_member =
                std::ranges::find(groups, std::to_string(status.st_gid)) != groups.end();
            const mode_t right = is_folder ? S_IXOTH : S_IROTH;
            if ((status.st_mode & (is_member ? right << 3U : right)) != 0) continue;
            return fmt::format(
                "user {0}, who owns {1}, cannot read {2}. If the node runs as this user: "
                "chgrp {3} {4} && chmod g+{5} {4}",
                user_name(directory.st_uid), data_dir, file, groups.front(), path.string(),
                is_folder ? 'x' : 'r');
        }
    }
    return std::nullopt;
}

Result<bool> switch_to_owner(const std::string& data_dir) {
    const auto owner = owner_to_become(data_dir);
    if (!owner) return false;
    TRY(become_owner(*owner));
    return true;
}

Result<void> switch_to_user(const std::string& user) {
    if (::geteuid() != 0 || user.empty()) return {};
    const auto read_id = [](const std::string& text, auto* id) {
        return std::from_chars(text.data(), text.data() + text.size(), *id).ec == std::errc();
    };
    for (const auto& row : account_rows("/etc/passwd")) {
        struct stat ids{};
        if ((row[0] == user || row[2] == user) && read_id(row[2], &ids.st_uid) &&
            read_id(row[3], &ids.st_gid))
            return become_owner(ids);
    }
    return {};
}

Result<ReadableFile> read_as_owner(const std::string& data_dir, const std::string& file) {
    TRY_ASSIGN(ReadableFile readable, copy_for_owner(data_dir, file, open_backup));
    if (!readable.copies.empty()) {
        readable.path += "/" + std::filesystem::path(file).filename().string();
    }
    return readable;
}

Result<ReadableFile> read_key_files_as_owner(const std::string& data_dir,
                                             const std::string& folder) {
    return copy_for_owner(data_dir, folder, open_key_files);
}

Result<void> check_access(const std::string& data_dir) {
    const std::string socket = data_dir + "/" + std::string(node::kControlSocket);
    if (!is_refused(socket, W_OK)) {
        const auto connected = runtime::real::connect_unix(socket);
        if (connected || connected.error().code != Code::kPrecondition) return {};
        return fail(Code::kDenied, connected.error().context);
    }
    const std::string self = user_name(::geteuid());
    const auto owner = owner_of(data_dir);
    if (!owner) {
        return fail(Code::kDenied, fmt::format("user {} may not look into {}", self, data_dir));
    }
    return fail(Code::kDenied,
                fmt::format("{} belongs to user {}, and this is user {}. {}", data_dir,
                            user_name(*owner), self, how_to_run_as(*owner)));
}

Result<void> check_not_of_minio(const std::string& data_dir) {
    const std::filesystem::path top(data_dir);
    std::error_code ignored;
    if (std::filesystem::exists(top / node::kMinioDir, ignored) &&
        !std::filesystem::exists(top / node::kFormatFile, ignored)) {
        return fail(Code::kDenied, fmt::format("{}: {}", data_dir, node::kMinioDirAdvice));
    }
    return {};
}

Result<void> check_ownership(const std::string& data_dir, bool is_for_development) {
    // This comes first, or the advice would be to take MinIO's files away from MinIO's user.
    TRY(check_not_of_minio(data_dir));
    if (::geteuid() == 0) return is_for_development ? Result<void>{} : check_as_root(data_dir);
    std::string closed;
    if (is_inaccessible(data_dir, true)) closed = data_dir;
    if (closed.empty()) {
        walk(data_dir, [&](const std::string& path, bool is_directory) {
            if (is_inaccessible(path, is_directory)) closed = path;
            return closed.empty();
        });
    }
    if (closed.empty()) return {};
    const uid_t owner = owner_of(closed).value_or(0);
    return fail(Code::kDenied,
                fmt::format("{} belongs to user {}, and this is user {}, who may not write it. "
                            "Nothing has been changed. {}\n{}. For development and CI, the image "
                            "hamster-dev takes it as it is",
                            closed, user_name(owner), user_name(::geteuid()),
                            advice_on_access(data_dir, owner), advice_for_container(owner)));
}

}  // namespace hamster::cli
