#include "disks/set/search.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/log.h"
#include "base/reason.h"
#include "disks/mirror/file_scope.h"
#include "disks/mirror/label_file.h"

namespace hamster::disks {

using proto::SetRecord;
using runtime::Task;

namespace {

constexpr std::size_t kMostSearched = 256;  // mount points, and directories in each
// The time that a quick search waits for a mount, which probably has nothing to do with this node.
constexpr runtime::Micros kQuickSearchTimeout = std::chrono::seconds(3);

std::string_view format_line(std::string_view text, std::string_view start) {
    const std::size_t at = text.find(start);
    if (at == std::string_view::npos) return {};
    text.remove_prefix(at + start.size());
    return text.substr(0, text.find('\n'));
}

std::string folder_above(const std::string& path) {
    const std::string parent = parent_of(path);
    return parent.empty() ? "/" : parent;
}

bool has_record(const ScannedPath& scanned) {
    return scanned.label && scanned.label->record().number() > 0;
}

bool are_of_one_node(const ScannedPath& a, const ScannedPath& b) {
    if (a.label && b.label) return a.is_of(b.label->record());
    return !a.node.is_zero() && a.node == b.node;
}

// Returns a labelled disk of the node to which most paths belong, or null if no path has a label. A
// tie between nodes is an error.
Result<const ScannedPath*> most_named(const std::vector<ScannedPath>& scanned_paths) {
    const auto votes = [&scanned_paths](const ScannedPath& one) {
        return std::ranges::count_if(
            scanned_paths, [&](const ScannedPath& other) { return are_of_one_node(one, other); });
    };
    const ScannedPath* best = nullptr;
    for (const ScannedPath& scanned : scanned_paths) {
        if (has_record(scanned) && (best == nullptr || votes(scanned) > votes(*best)))
            best = &scanned;
    }
    for (const ScannedPath& scanned : scanned_paths) {
        if (best == nullptr || are_of_one_node(scanned, *best) || votes(scanned) < votes(*best))
            continue;
        return fail(Code::kInvalid, fmt::format("{} and {} belong to different nodes: name only "
                                                "the disks of one. Nothing has been changed",
                                                best->path, scanned.path));
    }
    return best;
}

Numbers disks_among(const std::vector<ScannedPath>& scanned_paths, const SetRecord& record) {
    Numbers there;
    for (const ScannedPath& scanned : scanned_paths) {
        if (const Entry* const entry = identify(scanned, record, {})) there.insert(entry->number());
    }
    return there;
}

// Whether these disks are so few that they may all be old images, from before the node got further
// disks.
bool may_have_later_disks(const Numbers& there) {
    constexpr int kMostParity = 3;
    return std::ssize(there) <= kMostParity;
}

// The mount points of the paths that have failed or hung. The search skips them, so as not to wait
// for them again.
std::set<std::string> failed_mounts(const std::vector<ScannedPath>& scanned_paths,
                                    const std::vector<std::string>& points) {
    std::set<std::string> failed;
    for (const ScannedPath& scanned : scanned_paths) {
        if (!scanned.error ||
            (scanned.error->code != Code::kTimeout && scanned.error->code != Code::kIo))
            continue;
        std::string point = scanned.path;
        while (point != "/" && !std::ranges::contains(points, point)) point = folder_above(point);
        if (point != "/") failed.insert(point);
    }
    return failed;
}

bool is_given_up(const runtime::Drive& drive, const std::string& place) {
    const std::string why = drive.why_cut_off();
    if (!why.empty())
        LOG_WARN("disks", "{} is not searched for disks of this node: {}", place, why);
    return !why.empty();
}

// Whether the mount responds within kQuickSearchTimeout. Drives::open() would wait much longer for
// it, so it is listed through the drive of the root directory.
Task<bool> answers_soon(runtime::Drives* drives, std::string place) {
    if (!place.starts_with('/') || place == "/") co_return true;
    const auto root = co_await drives->open("/", false);
    if (!root) co_return true;
    (*root)->guard(kQuickSearchTimeout);
    (void)co_await (*root)->disk().list(place.substr(1));
    co_return !is_given_up(**root, place);
}

}  // namespace

std::string ScannedPath::content() const {
    for (const std::string& name : names) {
        const bool is_begun = name == kLabelFile && label && label->record().number() == 0;
        const bool is_nothing = name == "lock" || name == "lost+found" || name == "admin.sock" ||
                                name == "disk.label.tmp" || name == "hamster.founding.tmp";
        if (!is_begun && !is_nothing) return name;
    }
    return {};
}

// An entry that `is_elsewhere` has a path from before the disks were moved or copied.
const Entry* identify(const ScannedPath& scanned, const SetRecord& record, base::NodeId node) {
    if (scanned.label)
        return scanned.is_of(record) ? entry_with(record, scanned.label->key()) : nullptr;
    if (node.is_zero() || scanned.node != node ||
        (scanned.error && scanned.error->code != Code::kCorrupt))
        return nullptr;
    for (const Entry& entry : std::views::reverse(record.disks())) {
        if (entry.path() == scanned.path && !entry.is_elsewhere()) return &entry;
    }
    return nullptr;
}

// The same rule as cluster::is_other_file().
bool is_other_inode(const proto::FileBirth& then, const proto::FileBirth& now) {
    if (then.born_ns() != 0 && now.born_ns() != 0) return then.born_ns() != now.born_ns();
    return (then.is_number_lasting() || now.is_number_lasting()) && then.number() != now.number();
}

std::string why_no_disk(const ScannedPath& scanned, const SetRecord& record) {
    if (scanned.error && scanned.error->reason == Reason::kNoPermission)
        return scanned.error->context + ". Give it to the node's user with `chown -R`";
    if (scanned.error) return scanned.error->context;
    if (scanned.content().empty()) return "it is empty, so its disk may not be mounted";
    if (scanned.label && scanned.is_of(record)) {
        if (scanned.label->key() == record.set_id()) return "it is a fast directory";
        if (const Entry* entry = entry_with(record, scanned.label->key())) {
            return fmt::format("it has disk d{}", entry->number());
        }
        return "its disk was removed from this node";
    }
    if (scanned.label || !scanned.node.is_zero())
        return "it belongs to another node, or is an old copy";
    if (std::ranges::contains(scanned.names, ".minio.sys")) {
        return "it belongs to MinIO (it holds .minio.sys), and Hamster cannot read MinIO's files: "
               "see docs/guides/coming-from-minio.md";
    }
    return fmt::format("it is not empty (it holds {})", scanned.content());
}

Task<ScannedPath> DiskSearch::scan_path(std::string path, bool create, AttachedDisks held) {
    ScannedPath scanned;
    scanned.path = path;
    Result<std::shared_ptr<runtime::Drive>> drive;
    for (const AttachedDiskPtr& attached_disk : held) {
        if (attached_disk->drive->path() == path) drive = attached_disk->drive;
    }
    if (!*drive) drive = co_await drives_->open(path, create);
    if (!drive) {
        scanned.error = drive.error();
        co_return scanned;
    }
    (*drive)->guard(options_->hang_limit);
    runtime::Disk* const disk = &(*drive)->disk();
    auto names = co_await disk->list("");
    if (!names) {
        scanned.error = names.error();
        (*drive)->cut_off(names.error().context);
        co_return scanned;
    }
    scanned.drive = *drive;
    scanned.names = std::move(*names);
    if (std::ranges::contains(scanned.names, kLabelFile)) {
        auto label = co_await read_label(disk, std::string(kLabelFile));
        if (label) scanned.label = *label;
        const std::string cut = (*drive)->why_cut_off();
        if (!label) scanned.error = cut.empty() ? label.error() : Error{Code::kIo, cut};
    }
    const auto text = co_await runtime::read_file(disk, "hamster.format", base::kBlock);
    if (text && format_line(*text, "\nchecksum: ") ==
                    fmt::format("{:016x}", sum_of(text->substr(0, text->rfind("checksum: "))))) {
        scanned.node =
            base::NodeId::from_hex(format_line(*text, "\nnode: ")).value_or(base::NodeId{});
        scanned.format = base::parse_u64(format_line(*text, "\nformat: ")).value_or(0);
    }
    co_return scanned;
}

Task<std::vector<ScannedPath>> DiskSearch::scan_paths(std::vector<std::string> paths,
                                                      AttachedDisks held) {
    std::vector<Task<ScannedPath>> scans;
    scans.reserve(paths.size());
    for (std::string& path : paths) scans.push_back(scan_path(std::move(path), false, held));
    co_return co_await runtime::when_all(std::move(scans));
}

Task<Result<runtime::Device>> DiskSearch::device_of(std::string path) {
    for (;; path = folder_above(path)) {
        const auto drive = co_await drives_->open(path, false);
        if (drive) co_return (*drive)->device();
        if (drive.error().code != Code::kNotFound) co_return std::unexpected(drive.error());
        if (path == "/") co_return runtime::Device{};
    }
}

bool DiskSearch::knows_a_named_path(const SetRecord& record) const {
    const auto is_named = [this](const Entry& entry) {
        return !entry.is_elsewhere() && std::ranges::contains(options_->paths, entry.path());
    };
    return std::ranges::any_of(record.disks(), is_named) ||
           std::ranges::contains(record.named(), sum_of(options_->paths.front()));
}

// Scans the paths that the records name, until no newer record names further ones. The hint only
// guides the search: the result has a record only if a scanned label has it.
Task<SearchResult> DiskSearch::follow(std::vector<ScannedPath> named, SetRecord hint,
                                      AttachedDisks held) {
    SearchResult found;
    found.scanned_paths = std::move(named);
    for (;;) {
        std::set<std::string> keys;
        for (const ScannedPath& scanned : found.scanned_paths) {
            // The set's id is the key of the fast directory (the optional SSD), which is no disk.
            if (!scanned.label || !scanned.is_of(hint) || scanned.label->key() == hint.set_id())
                continue;
            keys.insert(scanned.label->key());
            const SetRecord& its = scanned.label->record();
            if (!found.record || is_later(its, *found.record)) found.record = its;
            if (found.node.is_zero()) found.node = scanned.node;
        }
        if (found.record && is_later(*found.record, hint)) hint = *found.record;
        found.has_moved = !knows_a_named_path(hint);
        const auto is_found = [&keys](const Entry& entry) { return keys.contains(entry.key()); };
        if (found.has_moved || std::ranges::all_of(hint.disks(), is_found)) co_return found;
        std::vector<std::string> paths;
        for (const Entry& entry : hint.disks()) {
            const bool is_seen =
                std::ranges::contains(found.scanned_paths, entry.path(), &ScannedPath::path) ||
                std::ranges::contains(paths, entry.path());
            if (!is_seen && !entry.is_elsewhere()) paths.push_back(entry.path());
        }
        if (paths.empty()) co_return found;
        auto more = co_await scan_paths(std::move(paths), held);
        std::ranges::move(more, std::back_inserter(found.scanned_paths));
    }
}

Task<DiskSearch::PlaceHints> DiskSearch::hints_in(std::string place, bool is_brief) {
    PlaceHints found;
    if (is_brief) {
        const bool answers = co_await answers_soon(drives_, place);
        found.has_hung = !answers;
        if (found.has_hung) co_return found;
    }
    const auto drive = co_await drives_->open(place, false);
    found.has_hung = !drive && drive.error().code == Code::kTimeout;
    if (found.has_hung)
        LOG_WARN("disks", "{} is not searched for disks of this node: it hangs", place);
    if (!drive) co_return found;
    (*drive)->guard(is_brief ? kQuickSearchTimeout : options_->hang_limit);
    runtime::Disk* const disk = &(*drive)->disk();
    auto dirs = co_await disk->list("");
    found.has_hung = is_given_up(**drive, place);
    if (found.has_hung || !dirs) co_return found;
    dirs->resize(std::min(dirs->size(), kMostSearched));
    dirs->insert(dirs->begin(), "");
    // Also try deeper directories that end like the first named path.
    const std::string& first = options_->paths.front();
    for (std::size_t at = first.find('/', 1); at != std::string::npos;
         at = first.find('/', at + 1)) {
        dirs->push_back(first.substr(at + 1));
    }
    for (const std::string& dir : *dirs) {
        // Another user of the machine must not lead the node to a store of theirs.
        const auto inode = co_await disk->inode(path_in(dir, kLabelFile));
        if (!(*drive)->why_cut_off().empty()) break;
        if (!inode || inode->is_foreign) continue;
        const auto label = co_await read_label(disk, path_in(dir, kLabelFile));
        if (!label || !knows_a_named_path(label->record())) continue;
        found.hints.push_back(
            {dir.empty() ? place : fmt::format("{}/{}", place == "/" ? "" : place, dir),
             label->record(), is_other_inode(label->birth(), birth_of(*inode))});
    }
    found.has_hung = is_given_up(**drive, place);
    co_return found;
}

Task<std::map<std::string, SetRecord>> DiskSearch::hints_on_machine(
    const std::vector<ScannedPath>* enough) {
    const bool is_brief = is_quick_search_ && enough != nullptr;
    std::vector<std::string> places = drives_->mount_points();
    std::set<std::string> seen;
    if (enough != nullptr) seen = failed_mounts(*enough, places);
    seen.insert(options_->paths.begin(), options_->paths.end());
    places.resize(std::min(places.size(), kMostSearched));
    places.push_back(folder_above(options_->paths.front()));
    std::vector<Task<PlaceHints>> tasks;
    for (const std::string& place : places) {
        if (!seen.contains(place)) tasks.push_back(hints_in(place, is_brief));
    }
    const auto lists = co_await runtime::when_all(std::move(tasks));
    std::map<std::string, SetRecord> hints;
    for (const Hint& found : lists | std::views::transform(&PlaceHints::hints) | std::views::join) {
        const SetRecord& hint = found.record;
        if (hint.number() > 0 && is_later(hint, hints[hint.set_id()])) hints[hint.set_id()] = hint;
    }
    co_return hints;
}

Task<std::set<std::string>> DiskSearch::original_disks_on_machine(
    std::set<std::string> except, bool is_brief, std::set<std::string>* not_searched) {
    std::vector<std::string> places = drives_->mount_points();
    for (const std::string& path : except) {
        std::erase(places, std::ranges::contains(places, path) ? path : parent_of(path));
    }
    places.resize(std::min(places.size(), kMostSearched));
    places.push_back(folder_above(options_->paths.front()));
    std::vector<Task<PlaceHints>> tasks;
    tasks.reserve(places.size());
    for (const std::string& place : places) tasks.push_back(hints_in(place, is_brief));
    const auto lists = co_await runtime::when_all(std::move(tasks));
    std::set<std::string> paths;
    for (std::size_t at = 0; at < places.size(); ++at) {
        if (lists[at].has_hung) not_searched->insert(places[at]);
        for (const Hint& hint : lists[at].hints) {
            if (!hint.is_copy) paths.insert(hint.path);
        }
    }
    co_return paths;
}

// Searches the mount points when no named path has a label. The named disk may be dead, unmounted,
// or an image from before the node had other disks.
Task<Result<SearchResult>> DiskSearch::search_machine(std::vector<ScannedPath> named) {
    SearchResult chosen;
    chosen.scanned_paths = named;
    const ScannedPath& first = named.front();
    const bool has_node = std::ranges::contains(first.names, "hamster.format");
    const auto hints = co_await hints_on_machine(has_node && !first.error ? &named : nullptr);
    for (const auto& [id, hint] : hints) {
        SearchResult found = co_await follow(named, hint, AttachedDisks());
        if (!found.record || found.has_moved || (has_node && first.node != found.node)) continue;
        if (chosen.record) {
            co_return fail(
                Code::kInvalid,
                fmt::format(
                    "the disks of two nodes remember {}: name those of this one with -disks",
                    first.path));
        }
        chosen = std::move(found);
    }
    co_return chosen;
}

Task<Result<SearchResult>> DiskSearch::survey(std::optional<SetRecord> known, AttachedDisks held) {
    std::vector<ScannedPath> named = co_await scan_paths(options_->paths, held);
    for (const ScannedPath& scanned : named) {
        if (scanned.drive && scanned.error && scanned.error->code == Code::kUnsupported)
            co_return fail(*scanned.error, scanned.path);
    }
    if (known) co_return co_await follow(std::move(named), std::move(*known), std::move(held));
    CO_TRY_ASSIGN(const ScannedPath* const best, most_named(named));
    if (best == nullptr || !best->label) co_return co_await search_machine(std::move(named));
    const SetRecord first = best->label->record();
    SearchResult found = co_await follow(std::move(named), first, AttachedDisks());
    if (!found.record || found.has_moved) co_return found;
    const Numbers there = disks_among(found.scanned_paths, *found.record);
    const bool can_start = is_start_quorum(*found.record, there);
    if (can_start && !may_have_later_disks(there)) co_return found;
    auto hints = co_await hints_on_machine(can_start ? &found.scanned_paths : nullptr);
    SetRecord hint = std::move(hints[first.set_id()]);
    if (!is_later(hint, found.record.value_or(first))) co_return found;
    co_return co_await follow(std::move(found.scanned_paths), std::move(hint), AttachedDisks());
}

Task<std::vector<std::string>> locate_disks(runtime::Drives* drives, SetOptions options) {
    DiskSearch search(drives, &options, true);
    const auto surveyed = co_await search.survey(std::nullopt);
    const SearchResult found = surveyed.value_or(SearchResult());
    std::vector<std::string> paths;
    for (const ScannedPath& scanned : found.scanned_paths) {
        if (found.record && identify(scanned, *found.record, {}) != nullptr)
            paths.push_back(scanned.path);
    }
    co_return paths;
}

}  // namespace hamster::disks
