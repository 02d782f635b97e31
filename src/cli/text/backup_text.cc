#include "cli/text/backup_text.h"

#include <fmt/format.h>

#include <string>

namespace hamster::cli {

BackupLine backup_line(const admin::BackupStatus& backup) {
    std::string text =
        fmt::format("of the metadata of {}, written by {}", backup.time, backup.node);
    const std::size_t plain = text.size();
    const auto add = [&text](const std::string& line) {
        text += fmt::format("\n{:<9} {}", "", line);
    };
    if (backup.objects_rewritten) {
        add(fmt::format(
            "It no longer fits: it cannot restore objects that were stored anew since {}.",
            *backup.objects_rewritten));
    }
    if (backup.master_key_changed) {
        add(fmt::format("It needs the master key that was replaced at {}.",
                        *backup.master_key_changed));
    }
    if (backup.secret_changed) {
        add(fmt::format(
            "It needs the cluster secret that was replaced at {}: keep cluster.secret.past.",
            *backup.secret_changed));
    }
    if (text.size() == plain) return {"backup", text};
    add("Make a new one: hamster backup-metadata FILE");
    return {"BACKUP", text};
}

}  // namespace hamster::cli
