// Detects that another program has deleted files which a Disk holds open. Such files still take
// writes and serve reads, but their content is lost when the process closes them. Only the Disk of
// a real directory implements this, so callers find it with dynamic_cast.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/task.h"

namespace hamster::runtime {

// What a node reports about such a disk, and what its operator must know before any other step.
inline constexpr std::string_view kFilesDeleted = "files that it holds open were deleted";
inline constexpr std::string_view kCopyBeforeRestart =
    "Do not stop or restart the node yet: that destroys the last copy of these files. First copy "
    "the objects out with an S3 client, or back them up";

class DeletedFiles {
  public:
    virtual ~DeletedFiles() = default;
    // Examines the files below `folders` that are open for writing. Once one of them was deleted,
    // nothing below its folder becomes durable any more: such calls fail with kIo. Reads go on.
    virtual Task<void> find_deleted_files(std::vector<std::string> folders) = 0;
    // Whether find_deleted_files() has ever found one. It needs no I/O.
    [[nodiscard]] virtual bool has_deleted_files() const = 0;
};

}  // namespace hamster::runtime
