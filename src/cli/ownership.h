// Checks which user owns the files of a data directory. A node must be able to write all of them:
// one start as another user leaves files that its own user cannot open later.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"

namespace hamster::cli {

// kDenied, with what to do, when this process should not use the directory: it cannot write all of
// it, or it is root and would leave files that the owner cannot open. Changes nothing. A directory
// that is not there yet is fine. For development root takes anybody's: a container is given a
// folder of the developer.
Result<void> check_ownership(const std::string& data_dir, bool is_for_development);

// The part of that which refuses a directory of MinIO.
Result<void> check_not_of_minio(const std::string& data_dir);

// For root: why the owner of the directory could not read `file`, and what to do. It judges by
// owner, group and mode, so it is good for a warning only. Nullopt: nothing speaks against it.
std::optional<std::string> why_owner_cannot_read(const std::string& data_dir,
                                                 const std::string& file);

// If root must not write this directory of a node, all threads go on as its owner, for good.
// False: the user stays.
Result<bool> go_on_as_owner(const std::string& data_dir);

struct ReadableFile {
    std::string path;    // absolute
    std::string copies;  // a folder in the data directory, to be removed after use; or empty
};
// For a file that only root may read, and a directory that root must not write: root goes on as the
// owner of the directory, with a copy of the file. Before there are other threads.
Result<ReadableFile> read_as_owner(const std::string& data_dir, const std::string& file);

// kDenied, with what to do, when this user may not speak to the node of a directory.
Result<void> check_access(const std::string& data_dir);

}  // namespace hamster::cli
