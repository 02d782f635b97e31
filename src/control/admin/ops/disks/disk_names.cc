#include "admin/ops/disks/disk_names.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "admin/ops/disks/disk_status.h"
#include "meta/schema/disks.h"

namespace hamster::admin {

Result<NamedDisk> disk_named(const std::map<base::NodeId, proto::Node>& members,
                             const base::NodeId& node, const std::string& typed) {
    const auto path = plain_path(typed);
    std::vector<NamedDisk> found;
    std::vector<std::string> known;
    for (const auto& [id, member] : members) {
        for (const proto::Disk& row : meta::disks_of(member)) {
            const NamedDisk disk{id, meta::disk_id_of(row),
                                 name_of_disk(member.name(), row.number()), row.path()};
            const bool is_short = typed == fmt::format("d{}", row.number()) ||
                                  (path && *path == plain_path(disk.path).value_or(""));
            if (typed == disk.name || typed == disk.id.hex() || (id == node && is_short)) {
                found.push_back(disk);
            }
            if (id == node || typed.starts_with(member.name() + "/")) known.push_back(disk.name);
        }
    }
    if (found.size() == 1) return found[0];
    if (found.empty()) {
        return fail(Code::kNotFound,
                    fmt::format("no disk is called {}; there are {}. See `hamster disk list`",
                                typed, fmt::join(known, ", ")));
    }
    return fail(Code::kInvalid,
                fmt::format("both {} and {} were seen at {}: give one of these names",
                            found[0].name, found[1].name, typed));
}

Result<std::string> plain_path(const std::string& path) {
    const auto is_control = [](unsigned char letter) { return letter < ' '; };
    if (!path.starts_with('/') || (path + "/").contains("/../") ||
        path.size() > meta::kMaxDiskTextBytes || std::ranges::any_of(path, is_control)) {
        return fail(Code::kInvalid,
                    "give the whole path of a directory, without \"..\": /mnt/disk5");
    }
    std::string plain;
    for (const auto piece : std::views::split(path, '/')) {
        const std::string name(piece.begin(), piece.end());
        if (!name.empty() && name != ".") plain += "/" + name;
    }
    return plain.empty() ? "/" : plain;
}

}  // namespace hamster::admin
