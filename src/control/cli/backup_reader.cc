#include "cli/backup_reader.h"

#include <unistd.h>

#include <filesystem>
#include <system_error>

#include "backup/places/folder.h"
#include "cli/control_client.h"
#include "runtime/real/unix_socket.h"

namespace hamster::cli {

namespace {

// A link that somebody else has planted must not make root serve any other file named "config". A
// folder that root may not list, as on a share that squashes root, is accepted.
bool may_be_repository(const std::filesystem::path& folder) {
    std::error_code error;
    std::filesystem::directory_iterator key(folder / "keys", error);
    for (; !error && key != std::filesystem::end(key); key.increment(error)) {
        if (backup::places::is_file_id(key->path().filename().string())) return true;
    }
    return error == std::errc::permission_denied;
}

}  // namespace

BackupReader::BackupReader(const Args& args, const std::string& place) {
    if (::geteuid() != 0 || args.endpoint != nullptr || !place.starts_with('/')) return;
    const std::string address = address_of_node(args.at("data-dir"));
    const std::string socket = address.substr(address.find(':') + 1);
    // The owner of the socket's file may be an invention of the file system.
    const auto connected = runtime::real::connect_unix(socket);
    if (!connected) return;
    const std::uint32_t user = runtime::real::peer_of_unix_socket(connected->get()).user.uid;
    if (user == 0) return;
    std::error_code error;
    const std::filesystem::path resolved = std::filesystem::canonical(place, error);
    if (error || !may_be_repository(resolved)) return;
    reader_ = runtime::real::FolderReader::start({.folder = place,
                                                  .resolved = resolved.string(),
                                                  .user = user,
                                                  .allows = backup::places::is_path_in_repository});
}

}  // namespace hamster::cli
