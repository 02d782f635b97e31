#include "disks/mirror/resync.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "base/planted.h"
#include "disks/mirror/log_merge.h"

namespace hamster::disks {

using runtime::Task;

namespace {

// One increment may have been in flight at a power cut, and another at the start after it.
constexpr std::uint64_t kMostTallyLag = 2;
constexpr std::uint64_t kAlwaysComparedBytes = 256 << 20;  // of a file: seconds
// Changes are paused when a pass had no more to do than this, or after so many passes.
constexpr std::uint64_t kShortPassBytes = 4 << 20;
constexpr int kMostPasses = 8;

Reach reach_for(Role role) { return role == Role::kMirror ? Reach::kMirrors : Reach::kAll; }

bool is_part(const std::string& path) { return path.ends_with(kPartSuffix); }

Task<Blamed<>> make_dirs_on(SeatPtr seat, std::set<std::string> dirs) {
    for (const std::string& dir : dirs) {
        auto made = co_await seat->disk()->make_dir(dir);
        CO_TRY(blame(seat, made));
    }
    co_return Blamed<>{};
}

Task<Blamed<Standing>> standing_of(SeatPtr seat) {
    Standing standing;
    standing.seat = seat;
    standing.tally = co_await read_tally(seat->label.get());
    for (const Reach reach : {Reach::kAll, Reach::kMirrors}) {
        CO_TRY_ASSIGN(const auto tree, co_await list_tree(seat, reach));
        for (const std::string& path : tree.files) {
            if (is_within(path, "meta/log") && is_log_file(path)) {
                standing.has_log = true;
                standing.newest_log_file = path;
            }
            if (!is_part(path) && !path.ends_with(".tmp")) ++standing.files;
        }
    }
    co_return standing;
}

Seats scrubbed_holders_of(const Ledger& ledger, std::string_view path) {
    Seats seats = holders_of(ledger, path);
    if (seats.size() > 1 && base::planted(base::Bug::kScrubSkipsMirror)) seats.pop_back();
    return seats;
}

Task<bool> any_has_file(Seats seats, std::string path) {
    for (const SeatPtr& seat : seats) {
        const auto file = co_await seat->disk()->open(path, runtime::Disk::Mode::kRead);
        if (file) co_return true;
    }
    co_return false;
}

Seats two_of(SeatPtr a, SeatPtr b) { return {std::move(a), std::move(b)}; }

// The other disks may be out of date, so a copy counts only if it has the checksum in the `Tally`.
Task<void> mend_identity(SeatPtr mirror, Seats disks, Tally tally, const bool* is_over) {
    const auto tree = co_await list_tree(mirror, Reach::kAll);
    if (!tree) co_return;
    std::erase(disks, mirror);
    disks.insert(disks.begin(), mirror);
    for (const std::string& path : tree->files) {
        if (!tally.sums.contains(sum_of(path)) || is_kept_for_people(path)) continue;
        const SeatPtr best = co_await best_copy(disks, path, tally, CheckpointCheck());
        if (best == mirror) continue;
        const Copying what{best, mirror, path, is_over};
        const auto copied = co_await replace_copy(what);
        LOG_WARN(
            "disks", "{}/{} is damaged: {}. Check the disk", mirror->drive->path(), path,
            copied ? "it is restored from " + best->drive->path() : copied.error().error.context);
    }
}

// The files of Reach::kAll on this disk, with their sums. Without those that cannot be read.
Task<std::map<std::string, std::uint64_t>> identity_sums(SeatPtr seat,
                                                         std::set<std::string> except) {
    std::map<std::string, std::uint64_t> sums;
    const auto tree = co_await list_tree(seat, Reach::kAll);
    if (!tree) co_return sums;
    for (const std::string& path : tree->files) {
        if (except.contains(path) || is_part(path) || path.ends_with(".tmp")) continue;
        const auto content = co_await runtime::read_file(seat->disk(), path, kMostSmallFileBytes);
        if (content) sums[path] = sum_of(*content);
    }
    co_return sums;
}

bool is_as_tallied(const Tally& tally, const std::string& path, std::uint64_t sum) {
    const auto known = tally.sums.find(sum_of(path));
    return known != tally.sums.end() && known->second == sum;
}

// A failure must not be ignored: whatever the first mirror lacks is afterwards removed from all
// disks.
Task<Blamed<>> restore_identity(SeatPtr mirror, Seats disks, Tally tally, const bool* is_over) {
    CO_TRY_ASSIGN(auto has, co_await list_tree(mirror, Reach::kAll));
    std::erase(disks, mirror);
    for (const SeatPtr& seat : disks) {
        const auto others = co_await identity_sums(seat, has.files);
        for (const auto& [path, sum] : others) {
            if (!is_as_tallied(tally, path, sum)) continue;
            // The power may have failed between a rename and the write of the `Tally`.
            const auto own = co_await identity_sums(mirror, std::set<std::string>());
            const auto is_renamed = [&](const auto& file) {
                return file.second == sum && !is_as_tallied(tally, file.first, sum);
            };
            if (std::ranges::any_of(own, is_renamed)) continue;
            Result<void> made;
            if (path.contains('/')) made = co_await mirror->disk()->make_dir(parent_of(path));
            CO_TRY(blame(mirror, made));
            const Copying what{seat, mirror, path, is_over};
            auto copied = co_await replace_copy(what);
            if (!copied && copied.error().seat == seat) continue;
            CO_TRY(copied);
            has.files.insert(path);
            LOG_WARN("disks",
                     "{}/{} is missing: it is restored from {}. Unless the node has crashed, check "
                     "the disk",
                     mirror->drive->path(), path, seat->drive->path());
        }
    }
    co_return Blamed<>{};
}

// The log is kept from the oldest checkpoint on, so each of them can make the store.
Task<bool> is_spare_checkpoint(SeatPtr seat, std::string path, CheckpointCheck is_whole) {
    if (!is_of_checkpoint(path) || !is_whole) co_return false;
    const auto names = co_await seat->disk()->list("checkpoints");
    if (!names) co_return false;
    for (const std::string& name : *names) {
        const std::string other = path_in("checkpoints", name);
        if (other == path || !is_checkpoint(other)) continue;
        const bool is_good = co_await is_whole(seat->disk(), other);
        if (is_good) co_return true;
    }
    co_return false;
}

}  // namespace

Seats holders_of(const Ledger& ledger, std::string_view path) {
    Seats seats = ledger.seats(reach_of(path) == Reach::kAll ? Role::kIdentity : Role::kMirror);
    std::ranges::stable_sort(seats, std::ranges::greater(), &Seat::role);
    return seats;
}

// Mirrors with the same `Tally` differ only in what was not acknowledged, or in what one has lost.
Task<std::vector<Standing>> rank_mirrors(Seats seats) {
    std::vector<Task<Blamed<Standing>>> tasks;
    tasks.reserve(seats.size());
    for (const SeatPtr& seat : seats) tasks.push_back(standing_of(seat));
    auto looked = co_await runtime::when_all(std::move(tasks));
    std::vector<Standing> ranked;
    for (auto& standing : looked) {
        if (standing) ranked.push_back(std::move(*standing));
    }
    std::ranges::stable_sort(ranked, std::ranges::greater(), [](const Standing& one) {
        return std::tuple(one.tally.count + (one.has_log ? 1 : 0), one.newest_log_file, one.files);
    });
    co_return ranked;
}

bool Resync::drop_culprit(const Fault& fault) {
    if (!fault.seat || fault.error.code == Code::kUnavailable) return false;
    Seats others = ledger_->seats(Role::kMirror);
    std::erase(others, fault.seat);
    if (!others.empty()) ledger_->demote(fault.seat, fault.error);
    return !others.empty();
}

Task<Result<void>> Resync::level_mirrors(bool is_thorough) {
    for (;;) {
        const auto done = co_await level_once(is_thorough);
        if (done) break;
        if (!drop_culprit(done.error())) co_return std::unexpected(done.error().error);
    }
    co_return co_await renew_tally();
}

Task<Blamed<>> Resync::level_once(bool is_thorough) {
    const std::vector<Standing> ranked = co_await rank_mirrors(ledger_->seats(Role::kMirror));
    // What this process has seen before counts too.
    std::uint64_t highest = fan_->tally().count;
    for (const Standing& one : ranked) highest = std::max(highest, one.tally.count);
    Seats mirrors;
    for (const Standing& one : ranked) {
        if (one.tally.count + kMostTallyLag >= highest) mirrors.push_back(one.seat);
    }
    if (mirrors.empty()) {
        co_return blame<void>(
            nullptr,
            fail(Code::kIo, "no current copy of the metadata can be read. Check the disks"));
    }
    for (const SeatPtr& seat : ledger_->seats(Role::kMirror)) {
        if (std::ranges::contains(mirrors, seat)) continue;
        ledger_->demote(seat, {Code::kCorrupt, "it was set back, or cannot be read"});
    }
    auto done = co_await ledger_->settle();
    CO_TRY(blame(nullptr, done));
    // The best mirror gets a higher count, so that it stays the best even if a power cut leaves the
    // others half changed.
    Tally& tally = fan_->tally();
    tally = ranked.front().tally;
    const auto is_rival = [&tally](const Standing& one) { return one.tally.count >= tally.count; };
    if (std::ranges::count_if(ranked, is_rival) > 1) {
        tally.count = highest + 1;
        done = co_await write_tally(mirrors.front()->label.get(), tally);
        CO_TRY(blame(mirrors.front(), done));
    }
    CO_TRY(co_await restore_identity(mirrors.front(), ledger_->seats(), tally, &is_over_));
    if (mirrors.size() == 1)
        co_await mend_identity(mirrors.front(), ledger_->seats(), tally, &is_over_);
    auto levelled = co_await level_tree(mirrors, Reach::kAll, is_thorough);
    if (levelled) levelled = co_await level_tree(mirrors, Reach::kMirrors, is_thorough);
    CO_TRY(levelled);
    for (std::size_t i = 1; i < mirrors.size(); ++i) {
        done = co_await write_tally(mirrors[i]->label.get(), tally);
        CO_TRY(blame(mirrors[i], done));
    }
    co_return Blamed<>{};
}

// It adds, then changes, then removes: so a mirror never lacks what was only being renamed.
Task<Blamed<>> Resync::level_tree(Seats mirrors, Reach reach, bool is_thorough) {
    std::vector<Tree> trees;
    for (const SeatPtr& seat : mirrors) {
        CO_TRY_ASSIGN(auto tree, co_await list_tree(seat, reach));
        trees.push_back(std::move(tree));
        CO_TRY(co_await make_dirs_on(seat, trees.front().dirs));
    }
    Tree wanted = trees.front();
    std::erase_if(wanted.files, is_part);
    std::vector<std::string> paths(wanted.files.begin(), wanted.files.end());
    std::ranges::stable_partition(paths, [&trees](const std::string& path) {
        return std::ranges::any_of(trees,
                                   [&](const Tree& tree) { return !tree.files.contains(path); });
    });
    std::uint64_t left_for_tables = kAlwaysComparedBytes;  // they count as one file
    for (const std::string& path : paths) {
        std::uint64_t most = is_thorough ? UINT64_MAX : kAlwaysComparedBytes;
        if (!is_thorough && is_copied_table(path) && mirrors.size() > 1) {
            most = left_for_tables;
            std::uint64_t size = 0;
            if (most > 0) size = co_await size_on(mirrors.front(), path);
            left_for_tables -= std::min(most, size);
        }
        const bool agree = co_await copies_agree(mirrors, path, most, &is_over_);
        if (agree) continue;
        CO_TRY(co_await mend(mirrors, path, false));
    }
    for (std::size_t i = 0; i < mirrors.size(); ++i) {
        CO_TRY(co_await prune_tree(mirrors[i], trees[i], wanted));
    }
    co_return Blamed<>{};
}

// The first of `mirrors` has the best copy. Nothing else writes meanwhile.
Task<Blamed<Resync::Mended>> Resync::mend_log(Seats mirrors, std::string path) {
    const std::optional<MergedLog> merged = co_await merge_log_file(mirrors, path);
    if (!merged) co_return Mended::kNoIntactCopy;
    const std::string_view content = merged->content;
    Blamed<Mended> outcome = Mended::kNothingToDo;
    for (const SeatPtr& seat : mirrors) {
        auto changed = co_await patch_content(seat, path, content);
        if (changed && !*changed) continue;
        // If the file was missing, the log still writes to the removed one.
        Result<void> done = changed.transform([](bool) {});
        if (done) done = co_await fan_->open_on(seat, Role::kMirror);
        // The others are repaired all the same: they may need what only this mirror has.
        if (!done) outcome = std::unexpected(Fault{seat, done.error()});
        if (!done) continue;
        if (outcome) outcome = Mended::kRepaired;
        LOG_WARN(
            "disks",
            "{}/{} is made equal to its other copies. Unless the node has crashed, check the disk",
            seat->drive->path(), path);
    }
    co_return outcome;
}

// `is_open`: the node runs, and may hold the file or remove it.
Task<Blamed<Resync::Mended>> Resync::mend(Seats mirrors, std::string path, bool is_open) {
    const SeatPtr best = co_await best_copy(mirrors, path, fan_->tally(), is_whole_);
    if (is_log_file(path)) {
        std::iter_swap(mirrors.begin(), std::ranges::find(mirrors, best));
        auto merged = co_await mend_log(mirrors, path);
        if (!merged || *merged != Mended::kNoIntactCopy) co_return merged;
    } else if (is_open && is_of_checkpoint(path) && is_whole_ && best == mirrors.front()) {
        // The node writes a new one then. No mirror is worse than another, so none is dropped.
        const bool is_intact = co_await is_whole_(best->disk(), path);
        if (!is_intact) co_return Mended::kNoIntactCopy;
    }
    Mended outcome = Mended::kNothingToDo;
    for (const SeatPtr& seat : mirrors) {
        if (seat == best) continue;
        const bool agree = co_await copies_agree(two_of(best, seat), path, UINT64_MAX, &is_over_);
        if (agree) continue;
        const std::uint64_t size = co_await size_on(seat, path);
        const Copying what{best, seat, path, &is_over_};
        const bool is_large =
            is_log_file(path) || is_of_checkpoint(path) || size > kMostSmallFileBytes;
        // A patch makes no file, and a writer that has the file open would not see a new one.
        const bool is_lost = size == 0 && !fan_->written_files().contains(path);
        auto copying =
            (is_open && !is_lost) || (is_large && size > 0) ? patch_copy(what) : replace_copy(what);
        auto copied = co_await std::move(copying);
        // Even the best copy has bad sectors, so dropping its mirror would gain nothing.
        if (!copied && is_open && is_log_file(path) && copied.error().seat == best)
            co_return Mended::kNoIntactCopy;
        CO_TRY(copied);
        LOG_WARN(
            "disks",
            "{}/{} is made equal to its copy on {}. Unless the node has crashed, check the disk",
            seat->drive->path(), path, best->drive->path());
        outcome = Mended::kRepaired;
    }
    co_return outcome;
}

Task<Result<void>> Resync::renew_tally() {
    co_await fan_->pause();
    auto& sums = fan_->tally().sums;
    sums.clear();
    for (const Reach reach : {Reach::kAll, Reach::kMirrors}) {
        const Seats mirrors = ledger_->seats(Role::kMirror);
        if (mirrors.empty()) break;
        const auto tree = co_await list_tree(mirrors.front(), reach);
        if (!tree) continue;
        for (const std::string& path : tree->files) {
            if (!is_tallied(path)) continue;
            const auto content =
                co_await runtime::read_file(mirrors.front()->disk(), path, kMostSmallFileBytes);
            if (content) sums[sum_of(path)] = sum_of(*content);
        }
    }
    auto counted = co_await fan_->count();
    fan_->go_on();
    co_return counted;
}

Task<Blamed<>> Resync::wipe_mirror(SeatPtr seat) {
    const Tally tally = co_await read_tally(seat->label.get());
    Result<void> done;
    if (tally.count != 0) done = co_await write_tally(seat->label.get(), Tally());
    CO_TRY(blame(seat, done));
    co_return co_await wipe_tree(seat, Reach::kMirrors);
}

Task<Blamed<std::uint64_t>> Resync::catch_up_file(Seats mirrors, SeatPtr seat, std::string path) {
    Copying what{mirrors.front(), seat, path, &is_over_};
    what.skips_bad_sectors = mirrors.size() == 1 && is_kept_for_people(path);
    // The entry is there before the first read, so that each later change is noted in it.
    const auto [entry, is_new] = seat->copied.try_emplace(path);
    if (!is_new) {
        const std::set<std::uint64_t> chunks = std::exchange(entry->second, {});
        if (chunks.empty()) co_return 0;
        CO_TRY(co_await patch_copy(what, chunks));
        co_return chunks.size() * kChunkBytes;
    }
    const bool agree = co_await copies_agree(mirrors, path, UINT64_MAX, &is_over_);
    if (!agree && !is_over_)
        what.from = co_await best_copy(mirrors, path, fan_->tally(), is_whole_);
    const bool has_it = co_await copies_agree(two_of(what.from, seat), path, UINT64_MAX, &is_over_);
    if (!has_it) {
        auto copied = co_await replace_copy(what);
        if (!copied && mirrors.size() == 1 && copied.error().seat == what.from &&
            copied.error().error.code != Code::kNotFound) {
            what.skips_bad_sectors = co_await is_spare_checkpoint(what.from, path, is_whole_);
            // Later checkpoints would take a table over as it is.
            if (is_copied_table(path) || (!what.skips_bad_sectors && is_checkpoint(path))) {
                unreadable_checkpoint_ = path;
            }
            if (what.skips_bad_sectors) copied = co_await replace_copy(what);
        }
        CO_TRY(copied);
    }
    co_return co_await size_on(seat, path);
}

Task<Blamed<std::uint64_t>> Resync::catch_up(SeatPtr seat, Reach reach, bool is_paused) {
    const std::unexpected changed(
        Fault{nullptr, {Code::kUnavailable, "the mirrors have changed meanwhile"}});
    const Seats mirrors = ledger_->seats(Role::kMirror);
    if (mirrors.empty() || ledger_->failure()) co_return changed;
    // Of all of them, because one may have lost a file.
    Tree wanted;
    for (const SeatPtr& mirror : mirrors) {
        CO_TRY_ASSIGN(auto tree, co_await list_tree(mirror, reach));
        wanted.dirs.merge(tree.dirs);
        wanted.files.merge(tree.files);
    }
    CO_TRY_ASSIGN(auto has, co_await list_tree(seat, reach));
    CO_TRY(co_await make_dirs_on(seat, wanted.dirs));
    std::erase_if(seat->copied, [&](const auto& file) { return !has.files.contains(file.first); });
    std::uint64_t bytes = 0;
    for (const std::string& path : wanted.files) {
        auto copied = co_await catch_up_file(mirrors, seat, path);
        if (!copied && (is_paused || copied.error().error.code != Code::kNotFound))
            co_return copied;
        if (!copied) seat->copied.erase(path);
        bytes += copied.value_or(0);
    }
    CO_TRY(co_await prune_tree(seat, std::move(has), std::move(wanted)));
    const auto is_current = [](const SeatPtr& one) {
        return one->role == Role::kMirror && one->works();
    };
    if (!std::ranges::all_of(mirrors, is_current)) co_return changed;
    co_return bytes;
}

Task<Blamed<>> Resync::take_role(SeatPtr seat, Role role) {
    CO_TRY(co_await catch_up(seat, reach_for(role), true));
    auto done = co_await fan_->open_on(seat, role);
    if (done && role == Role::kMirror) {
        done = co_await write_tally(seat->label.get(), fan_->tally());
        if (seat->role != Role::kIdentity) done = fail(Code::kIo, seat->trouble);
    }
    if (done) seat->role = role;
    if (done && role == Role::kMirror) seat->trouble.clear();
    co_return blame(seat, done);
}

Task<Result<void>> Resync::promote(SeatPtr seat) {
    const Role before = seat->role;
    const Role role = before == Role::kNone ? Role::kIdentity : Role::kMirror;
    // no start may trust it as a mirror while it is half copied
    CO_TRY(co_await ledger_->settle());
    Blamed<> done;
    for (int pass = 0; pass < kMostPasses; ++pass) {
        const auto bytes = co_await catch_up(seat, reach_for(role), false);
        if (!bytes) done = std::unexpected(bytes.error());
        if (bytes.value_or(0) <= kShortPassBytes) break;
    }
    if (done) {
        co_await fan_->pause();
        done = co_await take_role(seat, role);
        fan_->go_on();
    }
    seat->copied.clear();
    if (done) co_return Result<void>{};
    const Fault& fault = done.error();
    if (fault.seat && (fault.seat == seat || !drop_culprit(fault)))
        ledger_->demote(seat, fault.error, before);
    co_return std::unexpected(fault.error);
}

Task<Resync::Mended> Resync::scrub_file(std::string path) {
    // These comparisons run beside the writes, so they can find a difference where there is none.
    for (int tries = is_log_file(path) ? 3 : 1; tries > 0; --tries) {
        const bool agree =
            co_await copies_agree(scrubbed_holders_of(*ledger_, path), path, UINT64_MAX, &is_over_);
        if (agree || is_over_) co_return Mended::kNothingToDo;
    }
    // A checkpoint never changes, and may take long.
    const bool pauses = !is_of_checkpoint(path);
    if (pauses) co_await fan_->pause();
    const Seats holders = scrubbed_holders_of(*ledger_, path);
    Blamed<Mended> done = Mended::kNothingToDo;
    if (!holders.empty()) done = co_await mend(holders, path, true);
    if (!pauses) co_await fan_->pause();
    // The node may have removed the file meanwhile.
    Seats others = holders;
    if (!done) std::erase(others, done.error().seat);
    const bool exists = co_await any_has_file(others, path);
    // A mirror that cannot be repaired is dropped, and DiskSet::tend() makes a new one.
    if (exists && !done && drop_culprit(done.error())) done = Mended::kRepaired;
    fan_->go_on();
    if (!exists || is_over_) co_return Mended::kNothingToDo;
    co_return done.value_or(Mended::kNoIntactCopy);
}

Task<Result<void>> Resync::scrub(ScrubFindings* found) {
    std::set<std::string> paths;
    for (const SeatPtr& seat : ledger_->seats(Role::kMirror)) {
        for (const Reach reach : {Reach::kAll, Reach::kMirrors}) {
            auto tree = co_await list_tree(seat, reach);
            if (tree) paths.merge(tree->files);
        }
    }
    for (const SeatPtr& seat : ledger_->seats(Role::kIdentity)) {  // what all mirrors have lost
        const auto others = co_await identity_sums(seat, paths);
        for (const auto& [path, sum] : others) {
            if (is_as_tallied(fan_->tally(), path, sum)) paths.insert(path);
        }
    }
    // A checkpoint verifies only with its tables, so these come first.
    std::vector<std::string> in_order(paths.begin(), paths.end());
    std::ranges::stable_partition(in_order, is_copied_table);
    for (const std::string& path : in_order) {
        if (is_part(path) || (is_within(path, "checkpoints") && !is_of_checkpoint(path))) continue;
        const Mended outcome = co_await scrub_file(path);
        if (found == nullptr || is_kept_for_people(path) || path.ends_with(".tmp")) continue;
        if (outcome == Mended::kRepaired) found->repaired.insert(path);
        if (outcome == Mended::kNoIntactCopy) found->unrepaired.insert(path);
    }
    co_return co_await ledger_->settle();
}

Task<Blamed<>> Resync::copy_store(SeatPtr from, SeatPtr to) {
    CO_TRY_ASSIGN(auto tree, co_await list_tree(from, Reach::kStore));
    if (!tree.dirs.empty()) tree.dirs.insert("meta");
    auto done = co_await make_dirs_on(to, tree.dirs);
    for (const std::string& path : tree.files) {
        const Copying what{from, to, path, &is_over_, is_kept_for_people(path)};
        if (done) done = co_await replace_copy(what);
    }
    if (done) done = co_await prune_tree(to, Tree(), std::move(tree));
    co_return done;
}

}  // namespace hamster::disks
