#include "node/disks/lost_disks.h"

#include <algorithm>
#include <utility>

#include "base/ascii_case.h"
#include "base/reason.h"
#include "cluster/identity/copy_files.h"
#include "cluster/trust/trust.h"
#include "disks/mirror/label_file.h"
#include "disks/set/read_only.h"
#include "node/disks/open_set.h"

namespace hamster::node {

using runtime::Task;

namespace {

Task<Result<RemainingDisks>> read_remaining_disk(const DiskOptions* options, std::string path) {
    RemainingDisks found;
    CO_TRY_ASSIGN(found.drive, co_await options->drives->open(std::move(path), false));
    found.drive->guard(options->hangs_after);
    runtime::Disk* const disk = &found.drive->disk();
    CO_TRY_ASSIGN(auto names, co_await disk->list(""));
    found.is_isolated = std::ranges::contains(names, cluster::kIsolatedFile);
    CO_TRY_ASSIGN(auto known, co_await cluster::load_known_members(disk));
    for (const proto::Node& node : known.nodes()) {
        if (const auto id = base::NodeId::from_bytes(node.node_id())) found.members[*id] = node;
    }
    const auto label = co_await disks::read_label(disk, std::string(disks::kLabelFile));
    if (label) found.record = label->record();
    const auto inode = co_await disk->inode(std::string(disks::kLabelFile));
    if (inode) found.last_used_ms = inode->written_ns / 1'000'000;
    co_return found;
}

Task<Result<std::unique_ptr<disks::DiskSet>>> open_remaining_disks(
    const Process& process, const DiskOptions& options, std::optional<disks::NewDisk> replacement) {
    disks::SetOptions wanted = set_options(process.control, options);
    wanted.accepts_too_few = true;
    wanted.replacement = std::move(replacement);
    wanted.check_mounted = process.check_mounted;
    return disks::DiskSet::open(process.control, process.drives, std::move(wanted));
}

// Matches a path or a disk name. A single-node cluster has only its own disks, so the node's name
// in "n1/d2" is ignored.
bool is_name_of(std::string_view name, const proto::SetRecord::Entry& disk) {
    while (name.ends_with('/')) name.remove_suffix(1);
    if (name.starts_with('/')) return name == disk.path();
    return base::lower_case(name.substr(name.rfind('/') + 1)) == fmt::format("d{}", disk.number());
}

// Returns the disks of `record` whose label lies at none of `paths`.
Task<std::vector<proto::SetRecord::Entry>> entries_not_at(runtime::Drives* drives,
                                                          std::vector<std::string> paths,
                                                          proto::SetRecord record) {
    std::vector<proto::SetRecord::Entry> absent(record.disks().begin(), record.disks().end());
    for (const std::string& path : paths) {
        const auto drive = co_await drives->open(path, false);
        if (!drive) continue;
        const auto label =
            co_await disks::read_label(&(*drive)->disk(), std::string(disks::kLabelFile));
        if (!label) continue;
        std::erase_if(absent, [&label](const auto& disk) { return disk.key() == label->key(); });
    }
    co_return absent;
}

// Fails if the path has no directory of a node, so that nothing is written to an empty mount point.
Task<Result<bool>> is_read_only_disk(const DiskOptions* options, std::string path) {
    CO_TRY_ASSIGN(const auto drive, co_await options->drives->open(std::move(path), false));
    drive->guard(options->hangs_after);
    CO_TRY_ASSIGN(const auto names, co_await drive->disk().list(""));
    if (!std::ranges::contains(names, kFormatFile) && !std::ranges::contains(names, kShardsDir))
        co_return fail(Code::kNotFound, "it has no node");
    const Result<void> locked = drive->disk().lock(std::string(kLockFile));
    if (!locked && locked.error().code == Code::kConflict) co_return false;
    co_return co_await disks::refuses_writes(drive.get());
}

}  // namespace

bool has_too_few_disks(const Error& error) {
    return error.reason == Reason::kTooFewDisks || error.reason == Reason::kNoCurrentMirror;
}

Task<std::optional<RemainingDisks>> inspect_remaining_disks(DiskOptions options) {
    auto paths = co_await disks::locate_disks(options.drives, set_options(nullptr, options));
    if (paths.empty()) paths = {options.paths.front()};
    std::optional<RemainingDisks> newest;
    bool has_disk_of_lone_node = false;
    const proto::SetRecord none;
    for (const std::string& path : paths) {
        auto found = co_await read_remaining_disk(&options, path);
        if (!found) continue;
        has_disk_of_lone_node = has_disk_of_lone_node || found->members.size() <= 1;
        if (!newest || disks::is_later(found->record.value_or(none), newest->record.value_or(none)))
            newest = std::move(*found);
    }
    if (newest) newest->has_disk_of_lone_node = has_disk_of_lone_node;
    co_return newest;
}

Task<UnusablePaths> find_unusable_paths(DiskOptions options) {
    UnusablePaths found;
    auto paths = co_await disks::locate_disks(options.drives, set_options(nullptr, options));
    const auto left = co_await inspect_remaining_disks(options);
    const bool has_record = !paths.empty() && left && left->record;
    if (has_record) {
        const auto absent = co_await entries_not_at(options.drives, paths, *left->record);
        for (const proto::SetRecord::Entry& disk : absent) found.missing.push_back(disk.path());
    } else {
        paths = options.paths;
    }
    for (const std::string& path : paths) {
        const Result<bool> is_read_only = co_await is_read_only_disk(&options, path);
        if (!is_read_only && !has_record) found.missing.push_back(path);
        if (is_read_only.value_or(false)) found.read_only.push_back(path);
    }
    co_return found;
}

Task<Result<Reason>> check_lost_disks(Process process, DiskOptions options) {
    const auto opened = co_await disks::DiskSet::open(process.control, process.drives,
                                                      set_options(process.control, options));
    if (opened) {
        co_return fail(Code::kPrecondition, (*opened)->has_labels()
                                                ? "this node has enough of its disks: start it"
                                                : "no node with several disks is there. Name all "
                                                  "its disks, with -data-dir and -disks");
    }
    if (!has_too_few_disks(opened.error())) co_return std::unexpected(opened.error());
    co_return opened.error().reason;
}

Task<Result<void>> accept_lost_disks(Process process, Options options) {
    CO_TRY(co_await open_remaining_disks(process, options.disks, std::nullopt));
    co_return Result<void>{};
}

Task<Result<MissingDisk>> find_missing_disk(Process process, DiskOptions options,
                                            std::string name) {
    options.drives = process.drives;
    const disks::SetOptions usual = set_options(process.control, options);
    const auto left = co_await inspect_remaining_disks(options);
    const auto opened = co_await disks::DiskSet::open(process.control, process.drives, usual);
    if (opened || !has_too_few_disks(opened.error()) || !left || !left->record) {
        co_return fail(Code::kUnavailable, "start the node, and replace the disk while it runs");
    }
    if (opened.error().reason != Reason::kTooFewDisks || left->members.size() > 1) {
        co_return fail(opened.error(), "the node must run for this, and cannot start");
    }
    const auto paths = co_await disks::locate_disks(process.drives, usual);
    const auto absent = co_await entries_not_at(process.drives, paths, *left->record);
    std::string missing;
    for (const proto::SetRecord::Entry& disk : absent) {
        if (is_name_of(name, disk))
            co_return MissingDisk{disk.number(), disk.path(), left->last_used_ms};
        missing += fmt::format(". d{} ({}) is missing", disk.number(), disk.path());
    }
    co_return fail(Code::kInvalid,
                   fmt::format("{} is no missing disk of this node{}", name, missing));
}

Task<Result<disks::Member>> replace_missing_disk(Process process, DiskOptions options,
                                                 std::uint32_t number, std::string path) {
    options.drives = process.drives;
    auto left = co_await inspect_remaining_disks(options);
    // The operator does not vouch for an earlier `recover -lost-disks` that no start has finished.
    const bool was_stale = !left || !left->record || left->record->may_be_stale();
    left.reset();
    disks::NewDisk disk{.path = std::move(path),
                        .replaces = {},
                        .allows_same_device = options.allows_same_device,
                        .may_create = true};
    CO_TRY_ASSIGN(const std::unique_ptr<disks::DiskSet> set,
                  co_await open_remaining_disks(process, options, disk));
    Result<void> vouched;
    if (!was_stale) vouched = co_await set->clear_stale_flag();
    CO_TRY(vouched);
    for (const disks::Member& member : set->members()) {
        if (member.number == number) disk.replaces = member.id;
    }
    auto added = co_await set->add(std::move(disk));
    if (!added) {
        co_return fail(added.error(),
                       "the node can now start without the missing disk. Start it, and repeat this "
                       "command once this is corrected");
    }
    added->drive.reset();
    co_return added;
}

}  // namespace hamster::node
