// What people are told about backups of the metadata that no longer fit.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <string_view>

namespace hamster::cli {

// For whoever has objects stored anew.
inline constexpr std::string_view kOutdatesBackups =
    "An older backup of the metadata cannot restore objects that are stored anew.\n"
    "When this is done, run `hamster backup-metadata` again.\n";

// The line of the status, of "metadata_backup".
struct BackupLine {
    std::string_view name;
    std::string text;
};
BackupLine backup_line(const boost::json::object& backup);

}  // namespace hamster::cli
