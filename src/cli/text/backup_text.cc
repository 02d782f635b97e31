#include "cli/text/backup_text.h"

#include <fmt/format.h>

#include "cli/json_fields.h"

namespace hamster::cli {

BackupLine backup_line(const boost::json::object& backup) {
    std::string text = fmt::format("of the metadata of {}, written by {}", text_of(backup, "time"),
                                   text_of(backup, "node"));
    const std::size_t plain = text.size();
    const auto add = [&text](const std::string& line) {
        text += fmt::format("\n{:<9} {}", "", line);
    };
    if (is_known(backup, "objects_rewritten")) {
        add(fmt::format(
            "It no longer fits: it cannot restore objects that were stored anew since {}.",
            text_of(backup, "objects_rewritten")));
    }
    if (is_known(backup, "master_key_changed")) {
        add(fmt::format("It needs the master key that was replaced at {}.",
                        text_of(backup, "master_key_changed")));
    }
    if (is_known(backup, "secret_changed")) {
        add(fmt::format(
            "It needs the cluster secret that was replaced at {}: keep cluster.secret.past.",
            text_of(backup, "secret_changed")));
    }
    if (text.size() == plain) return {"backup", text};
    add("Make a new one: hamster backup-metadata FILE");
    return {"BACKUP", text};
}

}  // namespace hamster::cli
