// Checks that a directory is a fit place for a node's data: its file system has what the node
// relies on, and its files are closed to other users. A new disk that is unfit is refused. One that
// holds data already stays in use, and raises an alarm (docs/adr/0139). Runs on the control event
// loop.
#pragma once

#include <optional>
#include <string>

#include "runtime/world.h"

namespace hamster::disks {

// For a directory that is to become a disk. Fails with kInvalid, the cause and the way out.
runtime::Task<Result<void>> require_fit_file_system(runtime::Disk* disk);

// For a disk that is in use.
class DirectoryCheck {
  public:
    // `disk` must outlive this object.
    explicit DirectoryCheck(runtime::Disk* disk) : disk_(disk) {}

    // Closes the node's files to other users, and tries the file system unless that has been done.
    runtime::Task<void> run();
    // What the last run() has found, as a message for the operator. Empty if it is fit.
    [[nodiscard]] const std::string& trouble() const { return trouble_; }

  private:
    runtime::Disk* disk_;
    std::optional<std::string> lacks_;  // nullopt until a trial has come to an end
    std::string trouble_;
    bool has_logged_closing_ = false;
};

}  // namespace hamster::disks
