#include "disks/set/read_only.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "base/reached.h"
#include "disks/set/mirror_policy.h"

namespace hamster::disks {

using runtime::Task;

namespace {

Task<Result<void>> try_a_write(runtime::Disk* disk) {
    const std::string path = std::string(kLabelFile) + ".tmp";  // every release ignores this name
    CO_TRY_ASSIGN(auto file, co_await disk->open(path, runtime::Disk::Mode::kCreate));
    const base::Buffer block = base::Buffer::copy_of(base::as_bytes(std::string(base::kBlock, 0)));
    std::vector<base::Bytes> pieces{block.bytes()};
    auto written = co_await file->write_durable(0, std::move(pieces));
    (void)co_await disk->remove(path);
    co_return written;
}

// The `MirrorState` (the part of the label file that says how current a mirror is) is written last,
// because it makes the copy valid.
Task<DiskResult<>> clone_mirror(MirrorProgress from, AttachedDiskPtr to, bool accepts_loss) {
    const bool is_over = false;
    CO_TRY(co_await Resync::wipe_mirror(to));
    for (const DisksWithFile scope : {DisksWithFile::kAll, DisksWithFile::kMirrors}) {
        CO_TRY_ASSIGN(auto wanted, co_await list_tree(from.attached_disk, scope));
        CO_TRY_ASSIGN(auto has, co_await list_tree(to, scope));
        for (const std::string& dir : wanted.dirs) {
            auto made = co_await to->disk()->make_dir(dir);
            CO_TRY(attribute_to(to, made));
        }
        for (const std::string& path : has.files) {
            // The target may have the last intact copy of a secret.
            const auto sum = from.mirror_state.sums.find(sum_of(path));
            const auto own = co_await runtime::read_file(to->disk(), path, kMostSmallFileBytes);
            if (own && sum != from.mirror_state.sums.end() && sum->second == sum_of(*own)) {
                wanted.files.erase(path);
            } else if (!wanted.files.contains(path)) {
                (void)co_await to->disk()->remove(path);
            }
        }
        for (const std::string& path : wanted.files) {
            // Bad sectors of the log are skipped only in a recovery (`hamster recover`). Zeros in
            // place of its last batch of records could pass for a write that never happened.
            const CopyRequest what{from.attached_disk, to, path, &is_over,
                                   accepts_loss || !is_log_file(path)};
            CO_TRY(co_await replace_copy(what));
        }
        CO_TRY(co_await prune_tree(to, Tree(), std::move(wanted)));
    }
    auto counted = co_await write_mirror_state(to->label.get(), from.mirror_state);
    co_return attribute_to(to, counted);
}

// Tries the disks of `targets` in turn, and removes those from it that it has used.
Task<Result<void>> clone_to_any(MirrorProgress from, AttachedDisks* targets, bool accepts_loss) {
    Result<void> outcome;
    while (const AttachedDiskPtr to = choose_store(*targets, MirrorPreferences())) {
        const auto cloned = co_await clone_mirror(from, to, accepts_loss);
        if (!cloned) (void)co_await Resync::wipe_mirror(to);
        if (!cloned && cloned.error().attached_disk != to)
            co_return std::unexpected(cloned.error().error);
        std::erase(*targets, to);
        if (!cloned) {
            outcome = fail(cloned.error().error, to->drive->path());
            continue;
        }
        to->role = from.attached_disk->role;
        base::mark_test_coverage("disks.read-only-mirror-copied");
        LOG_WARN("disks", "{} is read-only: its metadata is copied to {}",
                 from.attached_disk->drive->path(), to->drive->path());
        co_return Result<void>{};
    }
    co_return outcome;
}

Task<Result<void>> clone_all(DiskQuorum* quorum, AttachedDisks read_only, AttachedDisks targets,
                             bool may_accept) {
    const auto is_mirror = [](const AttachedDiskPtr& attached_disk) {
        return attached_disk->role == Role::kMirror;
    };
    const AttachedDisks writable = targets;
    std::erase_if(targets, is_mirror);
    std::vector<MirrorProgress> sources =
        co_await rank_mirrors(quorum->attached_disks(Role::kMirror));
    if (sources.empty() && may_accept) {  // the recovery takes the best outdated copy
        sources = co_await rank_mirrors(quorum->attached_disks());
        std::erase_if(sources, [](const MirrorProgress& one) { return !one.has_log; });
        sources.resize(std::min<std::size_t>(sources.size(), 1));
    }
    for (const MirrorProgress& source : sources) {
        if (!std::ranges::contains(read_only, source.attached_disk)) continue;
        const auto cloned = co_await clone_to_any(source, &targets, may_accept);
        if (cloned) continue;
        const std::string what =
            fmt::format("{} is read-only, and its metadata cannot be copied ({})",
                        source.attached_disk->drive->path(), cloned.error().context);
        if (cloned.error().code == Code::kNoSpace && std::ranges::none_of(writable, is_mirror))
            co_return fail(Code::kNoSpace, what + ". Free space on another disk of this node");
        LOG_WARN("disks", "{}", what);
    }
    co_return Result<void>{};
}

}  // namespace

// A worn-out SSD fails writes with EIO, so two of these in a row count like EROFS.
Task<bool> refuses_writes(runtime::Drive* drive) {
    for (int tries = 0; tries < 2; ++tries) {
        const auto written = co_await try_a_write(&drive->disk());
        if (written || (written.error().code != Code::kDenied && written.error().code != Code::kIo))
            co_return false;
    }
    co_return drive->why_cut_off().empty();
}

Task<std::shared_ptr<runtime::Drive>> find_read_only(SetState* set, Entry entry) {
    // A read-only disk cannot record that its path has changed, so the paths of the command line
    // are tried too. `is_elsewhere` marks a path from before the disks were moved or copied.
    std::vector<std::string> paths;
    if (!entry.is_elsewhere()) paths.push_back(entry.path());
    for (const std::string& path : set->options.paths) {
        const auto is_there = [&](const AttachedDiskPtr& attached_disk) {
            return attached_disk->drive->path() == path;
        };
        if (!std::ranges::contains(paths, path) &&
            std::ranges::none_of(set->quorum.attached_disks(), is_there))
            paths.push_back(path);
    }
    for (const std::string& path : paths) {
        const ScannedPath scanned = co_await set->search.scan_path(path);
        if (path == entry.path() && scanned.error && scanned.error->code != Code::kNotFound) break;
        const Entry* const found = identify(scanned, set->quorum.record(), {});
        if (found == nullptr || found->key() != entry.key()) continue;
        const bool is_read_only = co_await refuses_writes(scanned.drive.get());
        co_return is_read_only ? scanned.drive : nullptr;
    }
    co_return nullptr;
}

Task<Result<void>> replace_read_only_mirrors(SetState* set, bool may_accept) {
    const AttachedDisks attached_disks = set->quorum.attached_disks();
    std::vector<Task<bool>> tests;
    tests.reserve(attached_disks.size());
    for (const AttachedDiskPtr& attached_disk : attached_disks)
        tests.push_back(refuses_writes(attached_disk->drive.get()));
    const std::vector<bool> refuses = co_await runtime::when_all(std::move(tests));
    AttachedDisks read_only;
    AttachedDisks writable;
    for (std::size_t i = 0; i < attached_disks.size(); ++i)
        (refuses[i] ? read_only : writable).push_back(attached_disks[i]);
    Result<void> done;
    const bool goes_on = may_accept || is_write_quorum(set->quorum.record(), numbers_of(writable));
    if (!read_only.empty() && goes_on)
        done = co_await clone_all(&set->quorum, read_only, writable, may_accept);
    for (const AttachedDiskPtr& attached_disk : read_only) {
        attached_disk->drive->cut_off("it is read-only");
        set->absences[attached_disk->key] = {attached_disk->drive->why_cut_off(), false};
        set->quorum.detach(attached_disk->key);
    }
    co_return done;
}

}  // namespace hamster::disks
