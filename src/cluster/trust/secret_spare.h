// A spare of the cluster secret that is worth nothing without the secret's own file. It is sealed
// under a key in that file's inode, for the time of the file's last write. A bad sector changes
// neither; who removes, replaces or overwrites the file does (docs/formats/secrets.md).
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "crypto/random.h"
#include "runtime/world.h"

namespace hamster::cluster {

// `shred cluster.secret*` must find it.
inline constexpr std::string_view kSpareSecretFile = "cluster.secret.spare";

// Writes cluster.secret and cluster.secret.other anew if the disk has damaged them.
runtime::Task<Result<void>> restore_secrets(runtime::Disk* disk);
// Makes the spare hold the contents of these two files. `other` is empty if there is no such file.
// A failure is only logged.
runtime::Task<void> spare_secrets(runtime::Disk* disk, crypto::KeySource* keys, std::string first,
                                  std::string other);
// For a file that has no name any more: without this its blocks would keep the secret until
// something else is written there. Best effort: who cannot write has other worries.
runtime::Task<void> wipe_secret(std::unique_ptr<runtime::File> file);
// As runtime::write_file(), and wipes the file that had the name.
runtime::Task<Result<void>> replace_and_wipe(runtime::Disk* disk, std::string name,
                                             std::string content);

}  // namespace hamster::cluster
