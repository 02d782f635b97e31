#include "disks/mirror/file_scope.h"

#include <algorithm>

namespace hamster::disks {
namespace {

// The files on all disks, and those on the mirrors; see docs/formats/data-directory.md.
constexpr std::string_view kOnAll[] = {"ca.crt",        "ca.other.crt",    "cluster.acquaintances",
                                       "cluster.epoch", "cluster.forming", "cluster.secret",
                                       "disk.birth",    "hamster.format",  "hamster.founding",
                                       "level.held",    "node.accepted",   "node.applied",
                                       "node.copy",     "node.crt",        "node.isolated",
                                       "node.key",      "node.renewal",    "node.told",
                                       "spare"};
constexpr std::string_view kOnMirrors[] = {"audit.unsent", "checkpoints", "cluster.witness", "meta",
                                           "node.alerts"};
constexpr std::string_view kEndings[] = {".damaged", ".restored", ".unread", ".spare",
                                         ".other",   ".past",     ".lost"};

std::string_view take_name(std::string_view* path) {
    const std::string_view name = path->substr(0, path->find('/'));
    path->remove_prefix(std::min(name.size() + 1, path->size()));
    return name;
}

}  // namespace

DisksWithFile scope_of(std::string_view path) {
    if (path.contains("lost+found")) return DisksWithFile::kOwn;
    if (path.ends_with(kPartSuffix)) path.remove_suffix(kPartSuffix.size());
    if (path.ends_with(".tmp")) path.remove_suffix(4);
    std::string_view top = take_name(&path);
    if (top == "meta") {
        std::string_view name = take_name(&path);
        if (name.starts_with("set-aside-")) name = take_name(&path);
        if (name.starts_with("store") || name == "damaged-store") return DisksWithFile::kStore;
    }
    if (top.starts_with("bookmark.") || top.starts_with("checkpoints.set-aside-")) {
        return DisksWithFile::kMirrors;
    }
    if (std::ranges::contains(kOnMirrors, top)) return DisksWithFile::kMirrors;
    for (const std::string_view ending : kEndings) {
        if (top.ends_with(ending)) top.remove_suffix(ending.size());
    }
    return std::ranges::contains(kOnAll, top) ? DisksWithFile::kAll : DisksWithFile::kOwn;
}

bool is_set_aside(std::string_view path) {
    return path.contains("damaged") || path.contains("set-aside-") || path.ends_with(".unread") ||
           path == "meta/log/flawed";
}

bool may_hold_stores(std::string_view dir) {
    return scope_of(dir) == DisksWithFile::kMirrors &&
           scope_of(path_in(dir, "store")) == DisksWithFile::kStore;
}

std::string parent_of(std::string_view path) {
    const std::size_t slash = path.rfind('/');
    return std::string(path.substr(0, slash == std::string_view::npos ? 0 : slash));
}

std::string path_in(std::string_view dir, std::string_view name) {
    return std::string(dir).append(dir.empty() ? "" : "/").append(name);
}

bool is_within(std::string_view path, std::string_view dir) {
    return path.starts_with(dir) && (path.size() == dir.size() || path[dir.size()] == '/');
}

}  // namespace hamster::disks
