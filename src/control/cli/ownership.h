// Checks that the process runs as a suitable Unix user for a data directory, and explains what to
// do if not. A node must be able to write all its files, and a single start as another user,
// typically root, leaves files that its own user cannot open later. Some functions let root drop
// its privileges and continue as the directory's owner.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"

namespace hamster::cli {

// Returns kDenied, with advice, if this process cannot write all of the directory, or is root and
// would leave files that the owner cannot open. It changes nothing, and a directory that does not
// exist yet passes. In development mode root may use anybody's directory, because a container is
// given a folder of the developer.
Result<void> check_ownership(const std::string& data_dir, bool is_for_development);

// The part of check_ownership() that refuses a data directory of MinIO.
Result<void> check_not_of_minio(const std::string& data_dir);

// For root: why the owner of the directory could not read `file`, and what to do. It judges by
// owner, group and mode, so it is good for a warning only. Nullopt: nothing speaks against it.
std::optional<std::string> why_owner_cannot_read(const std::string& data_dir,
                                                 const std::string& file);

// If root must not write this node's directory, the whole process switches permanently to its
// owner. Returns whether it did.
Result<bool> switch_to_owner(const std::string& data_dir);

// For root: the whole process switches permanently to this user, given by name or number. It does
// nothing for an empty name, or for one that /etc/passwd lacks.
Result<void> switch_to_user(const std::string& user);

struct ReadableFile {
    std::string path;    // absolute
    std::string copies;  // a folder in the data directory, to be removed after use; or empty
};
// For a file that only root may read, and a directory that root must not write: switches to the
// directory's owner, and gives it a copy of the file. Call before other threads exist.
Result<ReadableFile> read_as_owner(const std::string& data_dir, const std::string& file);
// The same for a folder with saved key files. Its other files are not copied.
Result<ReadableFile> read_key_files_as_owner(const std::string& data_dir,
                                             const std::string& folder);

// Returns kDenied, with advice, if this user may not use the control socket of the directory, or
// cannot trust whoever listens on it.
Result<void> check_access(const std::string& data_dir);

}  // namespace hamster::cli
