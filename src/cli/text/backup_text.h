// Texts about backups of the metadata: which one is the newest, and why it may no longer restore
// everything. Pure.
#pragma once

#include <string>
#include <string_view>

#include "admin/ops/backup.h"

namespace hamster::cli {

// Printed by every verb that stores objects anew.
inline constexpr std::string_view kOutdatesBackups =
    "An older backup of the metadata cannot restore objects that are stored anew.\n"
    "When this is done, run `hamster backup-metadata` again.\n";

// The line of the status.
struct BackupLine {
    std::string_view name;
    std::string text;
};
BackupLine backup_line(const admin::BackupStatus& backup);

}  // namespace hamster::cli
