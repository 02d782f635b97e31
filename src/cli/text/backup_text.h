// What verbs say about backups of the metadata.
#pragma once

#include <string_view>

namespace hamster::cli {

// Printed by every verb that stores objects anew.
inline constexpr std::string_view kOutdatesBackups =
    "An older backup of the metadata cannot restore objects that are stored anew.\n"
    "When this is done, run `hamster backup-metadata` again.\n";

}  // namespace hamster::cli
