#include "runtime/real/ignored_names.h"

#include <algorithm>
#include <array>

#include "runtime/real/file_system_trial.h"

namespace hamster::runtime::real {

bool is_file_manager_metadata(std::string_view name) {
    // clang-format off
    constexpr auto kNames = std::to_array<std::string_view>({
        ".DS_Store", ".localized", "Icon\r", ".AppleDouble",  // macOS
        "Thumbs.db", "desktop.ini", ".directory",             // Windows, KDE
        "@eaDir", ".@__thumb", ".streams",                    // Synology, QNAP
    });
    // clang-format on
    return name.starts_with("._") || std::ranges::contains(kNames, name);
}

bool is_ignored_name(std::string_view name) {
    // clang-format off
    constexpr auto kNames = std::to_array<std::string_view>({
        ".Spotlight-V100", ".fseventsd", ".TemporaryItems",         // macOS
        "$RECYCLE.BIN", "System Volume Information",                // Windows
        "#recycle", "#snapshot", "@Recycle", "@Recently-Snapshot",  // Synology, QNAP
        ".recycle", ".zfs", ".snapshot", ".snapshots",              // Samba, ZFS, NetApp, Snapper
        ".new-buckets",                                             // node/bucket_folders.h
    });
    // clang-format on
    return is_file_manager_metadata(name) || name.starts_with(".Trash") || name == kTrialFolder ||
           std::ranges::contains(kNames, name);
}

}  // namespace hamster::runtime::real
