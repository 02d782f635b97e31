#include "shards/recovery.h"

#include <algorithm>
#include <set>

#include "base/advice.h"
#include "base/assert.h"
#include "base/log.h"
#include "shards/index_check.h"
#include "shards/record_iterator.h"
#include "shards/salvage.h"
#include "shards/truncated_segments.h"

namespace hamster::shards {

namespace {
constexpr std::size_t kBatchRows = 1024;  // rows per index change while replaying
constexpr std::size_t kFilesTried = 8;    // before the whole disk counts as failed

// The block with the header of the first slice (a piece of up to 256 KiB) of an extent; zeros
// behind the end of the file. nullopt: the disk cannot read it.
runtime::Task<Result<std::optional<base::Buffer>>> read_first_trailer(FileCache* files,
                                                                      SegmentFileRef file,
                                                                      Extent extent,
                                                                      std::uint32_t length) {
    base::Buffer block(base::kBlock);
    block.resize(base::kBlock);
    CO_TRY_ASSIGN(const OpenFile open, co_await files->open(std::move(file)));
    BadBlocks bad;
    const std::uint64_t at = extent.offset + large_span(length) - base::kBlock;
    CO_TRY_ASSIGN(auto got, co_await salvage(open.get(), at, block.writable(), &bad));
    if (!bad.empty()) co_return std::nullopt;
    if (got < base::kBlock) std::ranges::fill(block.writable(), std::byte{0});
    co_return std::optional(std::move(block));
}

bool has_hole(const Geometry& geometry, const std::vector<Hole>& holes) {
    return std::ranges::any_of(geometry.extents, [&](const Extent& extent) {
        return std::ranges::any_of(holes, [&](const Hole& hole) {
            return hole.segment == extent.segment && hole.generation == extent.generation &&
                   hole.offset <= extent.offset && extent.offset < hole.offset + hole.length;
        });
    });
}

}  // namespace

runtime::Task<Result<void>> Recovery::make_directory() {
    const std::string dir = core_->segments_dir.substr(0, core_->segments_dir.rfind('/'));
    const std::size_t slash = dir.rfind('/');
    CO_TRY(co_await core_->world->disk.make_dir(core_->segments_dir));
    CO_TRY(co_await core_->world->disk.sync_dir(dir));
    CO_TRY(co_await core_->world->disk.sync_dir(slash == std::string::npos ? ""
                                                                           : dir.substr(0, slash)));
    co_return co_await make_mark();
}

runtime::Task<Result<void>> Recovery::run() {
    auto marked = co_await find_mark();
    if (marked && !core_->options.is_read_only) marked = co_await make_directory();
    CO_TRY(marked);
    auto done = co_await attempt();
    if (!done && done.error().code == Code::kCorrupt) {
        CO_TRY(co_await check_disk());
        // The stamp shows whether an index on another device matches the segments.
        if (core_->index_stamp != nullptr && core_->index_stamp->was_broken()) {
            LOG_INFO("shards", "{}: {}: rebuilding it", core_->index_dir, done.error().context);
        } else {
            LOG_WARN("shards", "the index is damaged ({}): rebuilding it", done.error().context);
        }
        core_->index.reset();
        CO_TRY(co_await wipe_index());
        done = co_await attempt();
    }
    co_return done;
}

// An unmounted disk leaves an empty directory, which looks like a new store.
runtime::Task<Result<void>> Recovery::find_mark() {
    auto listed = co_await core_->world->disk.list(core_->segments_dir);
    if (!listed && listed.error().code != Code::kNotFound) {
        co_return std::unexpected(std::move(listed).error());
    }
    const std::vector<std::string> names = std::move(listed).value_or(std::vector<std::string>());
    is_marked_ = std::ranges::find(names, kMarkFile) != names.end();
    // A store from a release without the marker file is recognized by its segments.
    is_store_ = is_marked_ || std::ranges::any_of(names, [](const std::string& name) {
                    return parse_segment_name(name).has_value();
                });
    if (is_store_ || !core_->options.must_exist) co_return Result<void>();
    if (core_->options.accept_lost_segments) {
        LOG_ERROR("shards", "{}/ holds no segments: beginning anew, as told", core_->segments_dir);
        co_return Result<void>();
    }
    co_return base::fail_with_advice(
        Code::kInvalid, Reason::kSegmentsMissing,
        fmt::format("the segment files, which hold all objects of this node, are missing from {}/",
                    core_->segments_dir));
}

// The marker file must be durable before the first segment is created.
runtime::Task<Result<void>> Recovery::make_mark() {
    if (is_marked_) co_return Result<void>();
    auto made = co_await runtime::write_file(
        &core_->world->disk, core_->segments_dir + "/" + std::string(kMarkFile),
        "The segments of a hamster node are in this directory.\n");
    // On a full disk the segments identify the store. A later start writes the marker file.
    if (!made && made.error().code == Code::kNoSpace && is_store_) co_return Result<void>();
    co_return made;
}

// Fails with kIo if no segment can be read. Then the disk itself has failed, which is no damage to
// work around, and no reason to give up an index.
runtime::Task<Result<void>> Recovery::check_disk() {
    runtime::Disk& disk = core_->world->disk;
    CO_TRY_ASSIGN(const std::vector<std::string> names, co_await disk.list(core_->segments_dir));
    Result<void> outcome;
    for (std::size_t i = 1; i <= std::min(kFilesTried, names.size()); ++i) {
        const std::string path = core_->segments_dir + "/" + names[names.size() - i];
        CO_TRY_ASSIGN(auto opened, co_await disk.open(path, runtime::Disk::Mode::kRead));
        std::byte first{};
        auto got = co_await opened->read(0, base::MutableBytes(&first, 1));
        if (got || got.error().code != Code::kIo) co_return Result<void>();
        outcome = fail(std::move(got).error(), "no segment can be read");
    }
    co_return outcome;
}

runtime::Task<Result<void>> Recovery::attempt() {
    // This runs a second time after a damaged index was wiped, so it first drops what the earlier
    // attempt has loaded.
    while (!core_->table.all().empty()) {
        const SegmentRef segment = core_->table.all().begin()->second;
        core_->meters.add_live(-static_cast<std::int64_t>(segment->live));
        core_->meters.add_shards(-static_cast<std::int64_t>(segment->records));
        core_->table.erase(segment->id);
    }
    for (const auto& [id, segment] : opened_) core_->files.forget(segment->file);
    for (const auto& [id, file] : without_generation_) core_->files.forget(file);
    opened_.clear();
    without_generation_.clear();
    unverified_.clear();
    core_->damaged.clear();
    states_.clear();
    rebuild_ = false;
    purged_ = false;
    replayed_ = 0;
    CO_TRY(co_await open_index());
    CO_TRY(co_await open_segments());
    if (core_->index_stamp != nullptr) {
        CO_TRY(co_await core_->index_stamp->check_newest(&core_->files, &states_, &opened_));
    }
    CO_TRY(check_missing());
    auto adopted = co_await core_->index->off_loop([&] { return adopt_states(); });
    CO_TRY(adopted);
    CO_TRY(co_await check_index(core_));
    CO_TRY_ASSIGN(const bool has_new_sums, co_await renew_sums(core_));
    auto holes = co_await core_->index->off_loop([&] { return core_->index->holes(); });
    CO_TRY_ASSIGN(holes_, holes);
    auto loaded = co_await core_->index->off_loop([&]() -> Result<void> {
        TRY(core_->erasure_marks.load(*core_->index->store()));
        return unread_.load();
    });
    CO_TRY(loaded);
    CO_TRY(co_await replay_all());
    CO_TRY(unread_.conclude());
    CO_TRY(co_await find_truncated_shards(core_, size_));
    CO_TRY(co_await settle_all());
    reclaimer_->add(holes_);
    if (rebuild_) {
        CO_TRY(core_->index->mark_created());
    }
    if (rebuild_ || replayed_ > 0 || purged_ || has_new_sums || unread_.has_any()) {
        if (replayed_ > 0) LOG_INFO("shards", "{} records indexed anew", replayed_);
        auto flushed = co_await reclaimer_->flush();
        // If the disk is too full for the flush, the next start repeats the replay.
        if (!flushed && flushed.error().code != Code::kNoSpace) co_return flushed;
    }
    core_->meters.publish();
    co_return Result<void>();
}

runtime::Task<Result<void>> Recovery::open_index() {
    kv::Options options;
    options.cache_bytes = core_->share.cache_bytes;
    options.write_buffer_bytes = core_->share.memtable_bytes;
    options.open_tables = core_->share.open_tables;
    options.stalls = core_->options.index_stalls;
    options.scan_faults = core_->options.scan_faults;
    CO_TRY_ASSIGN(std::unique_ptr<kv::Store> store,
                  co_await kv::open(&core_->index_world, core_->index_dir, options));
    core_->index = std::make_unique<Index>(std::move(store), core_->world,
                                           core_->index_world.disk.drive_of(core_->index_dir));
    auto found = co_await core_->index->off_loop([&] { return core_->index->exists(); });
    CO_TRY_ASSIGN(const bool exists, found);
    if (!exists) {
        // The index's format row is written last, so any rows without it are from an interrupted
        // rebuild.
        rebuild_ = true;
        const auto batch = core_->index->store()->batch();
        batch->erase_range(std::string_view("\0", 1), "\xff");
        CO_TRY(core_->index->store()->write(*batch));
    }
    if (core_->index_stamp != nullptr) {
        auto tied = co_await core_->index_world.disk.sync_dir("");  // its parent may be new too
        if (tied) tied = co_await core_->index_stamp->begin(core_->index.get(), rebuild_);
        CO_TRY(tied);
    }
    auto states = co_await core_->index->off_loop([&] { return core_->index->segments(); });
    CO_TRY_ASSIGN(states_, states);
    Index* const index = core_->index.get();
    co_return co_await index->off_loop(
        [&] { return index->sums().load(*index->store(), states_); });
}

runtime::Task<Result<void>> Recovery::wipe_index() {
    auto listed = co_await core_->index_world.disk.list(core_->index_dir);
    if (!listed && listed.error().code == Code::kNotFound) co_return Result<void>();
    CO_TRY_ASSIGN(const std::vector<std::string> names, listed);
    for (const std::string& name : names) {
        CO_TRY(co_await core_->index_world.disk.remove(core_->index_dir + "/" + name));
    }
    auto synced = co_await core_->index_world.disk.sync_dir(core_->index_dir);
    co_return synced;
}

runtime::Task<Result<void>> Recovery::open_segments() {
    CO_TRY_ASSIGN(const std::vector<std::string> names,
                  co_await core_->world->disk.list(core_->segments_dir));
    for (const std::string& name : names) {
        if (name.ends_with(kNewSuffix)) {
            if (core_->options.is_read_only) continue;
            CO_TRY(co_await core_->world->disk.remove(core_->segments_dir + "/" + name));
            continue;
        }
        CO_TRY(co_await open_segment(name));
    }
    co_return Result<void>();
}

runtime::Task<Result<void>> Recovery::open_segment(std::string file_name) {
    if (file_name == kMarkFile) co_return Result<void>();
    const auto name = parse_segment_name(file_name);
    if (!name) {
        LOG_WARN("shards", "{}: not a segment, left alone", file_name);
        co_return Result<void>();
    }
    core_->next_segment = std::max(core_->next_segment.load(), name->id + 1);
    auto file = std::make_shared<SegmentFile>(*name);
    auto opened = co_await core_->files.open(file);
    const auto state = states_.find(name->id);
    const bool is_all_known =
        state != states_.end() && state->second.sealed && state->second.live > 0;
    SegmentHead head;
    if (!opened && opened.error().code == Code::kIo && is_all_known) {
        head.has_bad_blocks = true;
        size_[name->id] = state->second.end;
    } else {
        CO_TRY_ASSIGN(const OpenFile open, opened);
        CO_TRY_ASSIGN(head, co_await read_segment_head(open.get(), *name));
        CO_TRY_ASSIGN(size_[name->id], open->size());
    }
    // If the index had only lost the segment's row, the segment would count as empty and be
    // deleted.
    if (state == states_.end()) {
        const std::uint32_t id = name->id;
        auto unknown =
            co_await core_->index->off_loop([&] { return core_->index->check_unknown(id); });
        CO_TRY(unknown);
    }
    if (head.has_bad_blocks) {
        CO_TRY(co_await check_disk());
        LOG_WARN("shards", "{}: the disk cannot read all of its header. Check the disk", file_name);
    }
    if (head.header) {
        core_->next_sequence = std::max(core_->next_sequence, head.header->sequence + 1);
        add_segment(*name, head.header->generation, std::move(file));
        co_return Result<void>();
    }
    LOG_ERROR("shards", "{}: its header is {}", file_name,
              size_[name->id] < kSegmentStart ? "cut short" : "damaged");
    if (const auto generation = generation_without_header(*name, head)) {
        add_segment(*name, *generation, std::move(file));
    } else if (name->lane == Lane::kLarge) {
        without_generation_.emplace(name->id, std::move(file));
    }
    co_return Result<void>();
}

// Chooses the generation of a segment whose header is lost. With nullopt, the file is left alone.
std::optional<std::uint64_t> Recovery::generation_without_header(SegmentName name,
                                                                 const SegmentHead& head) {
    const auto state = states_.find(name.id);
    const bool has_row = state != states_.end();
    // The file may have been recycled since the index was flushed.
    if (head.first_record &&
        (!has_row || head.first_record->sequence > state->second.last_sequence)) {
        return head.first_record->generation;
    }
    const bool is_unverified =
        name.lane == Lane::kSmall && head.has_bad_blocks && !head.first_record;
    if (is_unverified) unverified_.push_back(name.id);
    if (has_row) return state->second.generation;
    // A later start that can read the true generation treats the file as recycled, and replays all
    // of it. The substitute is random, because with a guessable generation a client's bytes could
    // pose as records.
    if (is_unverified) return core_->world->random.next();
    return std::nullopt;
}

SegmentRef Recovery::add_segment(SegmentName name, std::uint64_t generation, SegmentFileRef file) {
    auto segment = std::make_shared<Segment>(name.id, name.lane, generation, std::move(file));
    segment->disk = size_.at(name.id);
    opened_[name.id] = segment;
    return segment;
}

// Whether the segment was emptied on a disk too full to flush the index first, so that the index
// may still count records in it.
bool Recovery::is_retired(const Segment& segment, const SegmentRow& row) const {
    return size_.at(segment.id) == kSegmentStart && segment.generation == row.generation &&
           row.end > kSegmentStart;
}

// A small segment of another generation was recycled; large ones never are.
Result<void> Recovery::check_missing() const {
    std::uint64_t missing = 0;
    std::string first;
    for (const auto& [id, row] : states_) {
        if (row.live == 0) continue;
        const auto it = opened_.find(id);
        const bool is_there =
            it != opened_.end() && it->second->lane == row.lane &&
            (row.lane == Lane::kSmall || it->second->generation == row.generation);
        if (is_there) continue;
        if (missing++ == 0) first = segment_path(core_->segments_dir, id, row.lane);
    }
    if (missing == 0) return {};
    if (core_->options.accept_lost_segments) {
        LOG_ERROR("shards",
                  "{} segments are missing, the first is {}: going on without the "
                  "shards in them, as told",
                  missing, first);
        return {};
    }
    return base::fail_with_advice(
        Code::kInvalid, Reason::kSegmentsMissing,
        fmt::format("{} segment files that hold objects are missing, the first is {}", missing,
                    first));
}

// Segments that the index knows take their counters from it. The rows of segments that are gone, or
// were recycled after the last flush, are purged before new segments are added.
Result<void> Recovery::adopt_states() {
    std::map<std::uint32_t, SegmentRow> gone;
    for (const auto& [id, row] : states_) {
        core_->next_segment = std::max(core_->next_segment.load(), id + 1);
        core_->next_sequence = std::max(core_->next_sequence, row.last_sequence + 1);
        const auto it = opened_.find(id);
        if (it == opened_.end() || it->second->generation != row.generation ||
            it->second->lane != row.lane || is_retired(*it->second, row)) {
            gone.emplace(id, row);
            continue;
        }
        Segment& segment = *it->second;
        segment.end = row.end;
        segment.live = row.live;
        segment.records = row.records;
        segment.last_sequence = row.last_sequence;
        segment.sealed = row.sealed;
        if (segment.lane == Lane::kLarge) segment.disk = std::min(segment.disk, row.disk);
        core_->meters.add_live(static_cast<std::int64_t>(row.live));
        core_->meters.add_shards(static_cast<std::int64_t>(row.records));
        core_->table.put(it->second);
    }
    TRY(purge(gone));
    for (const auto& [id, segment] : opened_) {
        if (core_->table.find(id) == nullptr) core_->table.put(segment);
    }
    return {};
}

Result<void> Recovery::purge(const std::map<std::uint32_t, SegmentRow>& gone) {
    if (gone.empty()) return {};
    purged_ = true;
    const bool any_live =
        std::ranges::any_of(gone, [](const auto& entry) { return entry.second.live > 0; });
    std::optional<ShardId> last;
    std::uint64_t purged = 0;
    while (any_live) {
        TRY_ASSIGN(const auto rows, core_->index->rows(last, kBatchRows));
        if (rows.empty()) break;
        last = rows.back().first;
        Change change = core_->change();
        for (const auto& [id, row] : rows) {
            bool stale = gone.contains(row.commit_record.segment);
            if (row.large) {
                for (const Extent& extent : row.large->extents) {
                    stale |= gone.contains(extent.segment);
                }
            }
            if (!stale) continue;
            // The shard may only have moved, and the replay then finds a commit record that names
            // the same extents. So they are not freed here: settle_large() punches those that stay
            // unused.
            change.erase_keeping_extents(id, row);
            if (row.large) unseal(*row.large);
            // A shard is counted with the segment of its commit record, and a missing segment was
            // never added to the total.
            if (gone.contains(row.commit_record.segment)) core_->meters.add_shards(1);
            ++purged;
        }
        TRY(commit(&change));
    }
    if (purged > 0) LOG_WARN("shards", "{} shards of missing segments dropped", purged);
    Change change = core_->change();
    for (const auto& [id, row] : gone) {
        change.drop_segment(id);
    }
    return commit(&change);
}

void Recovery::unseal(const Geometry& geometry) {
    for (const Extent& extent : geometry.extents) {
        if (const SegmentRef segment = core_->table.find(extent.segment)) segment->sealed = false;
    }
}

Result<void> Recovery::commit(Change* change) {
    TRY_ASSIGN(auto freed, change->commit());
    HAMSTER_ASSERT(freed.empty(), freed.size());  // a start frees extents only in settle_large()
    return {};
}

// Here and in settle_all() the table may be iterated across a co_await, because the store is not
// open yet.
runtime::Task<Result<void>> Recovery::replay_all() {
    for (const std::uint32_t id : unverified_) {
        CO_TRY(unread_.record_range(*opened_.at(id), kSegmentStart, kSegmentStart));
    }
    for (const UnreadRange& range : unread_.earlier()) {
        const SegmentRef segment = core_->table.find(range.segment);
        if (segment == nullptr || segment->generation != range.generation ||
            !states_.contains(segment->id))
            continue;
        CO_TRY(co_await replay(segment, range.from, range.to));
    }
    for (const auto& [id, segment] : core_->table.all()) {
        if (segment->lane != Lane::kSmall || segment->sealed) continue;
        const bool has_more = segment->disk > segment->end;
        CO_TRY(co_await replay(segment, segment->end, size_[id]));
        if (has_more) warn_if_short(*segment);
    }
    co_return Result<void>();
}

// Only a warning: the metadata alone can tell whether there were records after those that the index
// knows.
void Recovery::warn_if_short(const Segment& segment) const {
    const auto state = states_.find(segment.id);
    const std::uint64_t made =
        state == states_.end() ? core_->options.small_segment_bytes : state->second.disk;
    if (rebuild_ || segment.disk >= made) return;
    // The segment may have been created on a smaller file system. If it ends in unused space, no
    // record was cut off.
    if (state == states_.end() && segment.disk > segment.end + kMaxSpan) return;
    LOG_WARN("shards", "{} may be cut short: it has {} of {} bytes",
             segment_path(core_->segments_dir, segment.id, segment.lane), segment.disk, made);
}

runtime::Task<Result<void>> Recovery::replay(SegmentRef segment, std::uint64_t from,
                                             std::uint64_t to) {
    Replay state{segment, RecordIterator(&core_->files, segment, from, to), from, from};
    bool more = true;
    while (more) {
        // Yield, because other disks (whose drives are then guarded by a hang timeout) serve
        // clients meanwhile, and reads from the page cache never suspend.
        if (core_->index->is_guarded()) co_await runtime::yield();
        co_await core_->index->await_room();
        Change change = core_->change();
        change.touch(segment->id);
        for (std::size_t n = 0; n < kBatchRows; ++n) {
            CO_TRY_ASSIGN(const std::optional<ScanRecord> record, co_await state.window.next());
            more = record.has_value();
            if (!record) break;
            CO_TRY(co_await replay_record(&change, &state, *record));
        }
        if (!more) {
            CO_TRY(end_replay(state, to));
        }
        CO_TRY(commit(&change));
    }
    co_return Result<void>();
}

runtime::Task<Result<void>> Recovery::replay_record(Change* change, Replay* state,
                                                    ScanRecord record) {
    Segment& segment = *state->segment;
    state->seen = record.next;
    if (!record.payload_ok) {
        state->unverified.push_back(record.header);
        co_return Result<void>();
    }
    if (touches(state->window.bad_blocks(), state->gap, record.header.offset)) {
        CO_TRY(unread_.record_range(segment, state->gap, record.header.offset));
    }
    state->gap = record.next;
    if ((record.header.flags & kGroupStart) != 0) {
        // Groups are written one after the other, so all before this one were complete. A record
        // that does not verify there is damage, not a torn write. It is indexed, so that reading it
        // reports the damage.
        for (const Header& held : state->unverified) {
            CO_TRY(co_await apply(change, held, {}));
            core_->record_damaged({held.blob, held.slot});
        }
        state->unverified.clear();
    }
    segment.end = std::max<std::uint64_t>(segment.end, base::round_up(record.next, base::kBlock));
    std::string commit_record;
    if (record.header.kind == Kind::kCommit) commit_record = base::as_text(record.payload);
    if (!commit_record.empty() && !without_generation_.empty()) {
        CO_TRY_ASSIGN(auto learned, co_await learn_generations(commit_record));
        if (!learned) co_return unread_.record_range(segment, record.header.offset, record.next);
    }
    auto applied = co_await apply(change, record.header, std::move(commit_record));
    co_return applied;
}

// Decides whether unreadable blocks after the last record may hide further records. Groups follow
// each other without a gap, so after a stretch of the longest record's size without one, the rest
// of the file is unused.
Result<void> Recovery::end_replay(const Replay& state, std::uint64_t to) {
    Segment& segment = *state.segment;
    const BadBlocks& bad = state.window.bad_blocks();
    if (!touches(bad, state.gap, to)) return {};
    if (to < size_[segment.id] || touches(bad, state.gap, state.seen + kMaxSpan)) {
        return unread_.record_range(segment, state.gap, to);
    }
    LOG_WARN("shards", "{}: the disk cannot read a part of its unused end. Check the disk",
             segment_path(core_->segments_dir, segment.id, segment.lane));
    segment.poisoned = true;  // not recycled
    return {};
}

// Recovers the generations of large segments that have neither a header nor a row. The commit
// record's generation is right if the slice at its extent has it too. Returns false if the disk
// cannot read that slice's header either.
runtime::Task<Result<bool>> Recovery::learn_generations(std::string commit_record) {
    std::string_view in(commit_record);
    const auto geometry = decode_geometry(in);
    if (!geometry) co_return true;
    std::uint64_t stripe = 0;
    for (const Extent& extent : geometry->extents) {
        const std::uint32_t length = geometry->slice_length(stripe);
        stripe += extent.slices;
        if (!without_generation_.contains(extent.segment)) continue;
        const SegmentFileRef file = without_generation_.at(extent.segment);
        CO_TRY_ASSIGN(const std::optional<base::Buffer> block,
                      co_await read_first_trailer(&core_->files, file, extent, length));
        if (!block) co_return false;
        const auto header = decode_header(block->bytes().last(kHeaderBytes));
        if (!header || header->generation != extent.generation) continue;
        without_generation_.erase(extent.segment);
        core_->table.put(add_segment({extent.segment, Lane::kLarge}, extent.generation, file));
    }
    co_return true;
}

runtime::Task<Result<void>> Recovery::apply(Change* change, Header header,
                                            std::string commit_record) {
    const ShardId id{header.blob, header.slot};
    core_->next_sequence = std::max(core_->next_sequence, header.sequence + 1);
    const SegmentRef segment = core_->table.find(header.segment);
    HAMSTER_ASSERT(segment != nullptr, header.segment);
    segment->last_sequence = std::max(segment->last_sequence, header.sequence);
    CO_TRY(co_await core_->index->hold(std::span(&id, 1)));
    CO_TRY_ASSIGN(const std::optional<Row> before, change->lookup(id));
    if (before && before->commit_record.segment == segment->id &&
        before->commit_record.offset == header.offset && !states_.contains(segment->id)) {
        co_return fail(Code::kCorrupt, "the row of a segment is missing");
    }
    // Recycling reuses segment numbers, so records are not replayed in the order of their writes.
    // The highest sequence number wins.
    if (before && before->sequence >= header.sequence) co_return Result<void>();
    Row row;
    row.sequence = header.sequence;
    row.committed_ms = header.committed_ms;
    row.commit_record = {header.segment, header.offset, header.length};
    if (header.kind == Kind::kCommit) {
        CO_TRY_ASSIGN(row.large, co_await check_commit_record(header, std::move(commit_record)));
        if (!row.large) co_return Result<void>();
    }
    // This may be a commit record whose write was reported as failed, and a later move then names
    // the old extents again. So a replay frees nothing: settle_large() punches what stays unused.
    change->set_keeping_extents(id, before, row);
    if (before && before->large) unseal(*before->large);
    ++replayed_;
    co_return Result<void>();
}

// Returns nullopt if the commit record does not count, because it is damaged or its slices are
// gone.
runtime::Task<Result<std::optional<Geometry>>> Recovery::check_commit_record(
    Header header, std::string commit_record) {
    std::string_view in(commit_record);
    auto geometry = decode_geometry(in);
    if (!geometry) {
        LOG_ERROR("shards", "a damaged commit record: blob {} is missing here", header.blob.hex());
        co_return std::optional<Geometry>();
    }
    for (const Extent& extent : geometry->extents) {
        const SegmentRef segment = core_->table.find(extent.segment);
        if (segment == nullptr || segment->generation != extent.generation) {
            co_return std::optional<Geometry>();
        }
    }
    if (!rebuild_ && unread_.earlier().empty())
        co_return std::optional<Geometry>(std::move(*geometry));
    // A rebuilt index knows of no removals, and a commit record that an earlier start could not
    // read may be older than a removal. A removed shard was punched, or is about to be: where its
    // first slice's header was there are zeros now, or the end of the file.
    if (has_hole(*geometry, holes_)) co_return std::optional<Geometry>();
    const Extent first = geometry->extents.front();
    const SegmentRef segment = core_->table.find(first.segment);
    CO_TRY_ASSIGN(const std::optional<base::Buffer> block,
                  co_await read_first_trailer(&core_->files, segment->file, first,
                                              geometry->slice_length(0)));
    if (!block) core_->record_damaged({header.blob, header.slot});
    const bool punched =
        block && std::ranges::all_of(block->bytes(), [](std::byte b) { return b == std::byte{0}; });
    if (punched) co_return std::optional<Geometry>();
    co_return std::optional<Geometry>(std::move(*geometry));
}

runtime::Task<Result<void>> Recovery::settle_all() {
    Change change = core_->change();
    for (const auto& [id, segment] : core_->table.all()) {
        if (segment->sealed) continue;
        Result<void> settled;
        // A pinned segment may hold shards whose records could not be read, so it is not trimmed.
        if (segment->pins > 0 || core_->options.is_read_only) {
            core_->table.set_disk(segment.get(), size_[id]);
        } else if (segment->lane == Lane::kSmall) {
            settled = co_await settle_small(segment);
        } else {
            settled = co_await settle_large(segment);
        }
        CO_TRY(settled);
        segment->sealed = true;
        change.touch(id);
    }
    CO_TRY(commit(&change));
    reclaimer_->record_dead_segment();
    co_return Result<void>();
}

// Nothing is appended behind a tail that may be torn: the rest of the file goes back to the disk.
// A segment without a live record stays whole, to be recycled.
runtime::Task<Result<void>> Recovery::settle_small(SegmentRef segment) {
    if (segment->live == 0 || segment->end >= size_[segment->id]) co_return Result<void>();
    CO_TRY_ASSIGN(const OpenFile file, co_await core_->files.open(segment->file));
    CO_TRY(co_await file->truncate(segment->end));
    CO_TRY(co_await file->sync());
    core_->table.set_disk(segment.get(), segment->end);
    co_return Result<void>();
}

// Punches whatever no shard uses: unfinished ones, and room reserved ahead.
runtime::Task<Result<void>> Recovery::settle_large(SegmentRef segment) {
    if (segment->live == 0) co_return Result<void>();
    auto listed = co_await core_->index->off_loop(
        [&] { return core_->index->in_segment(segment->id, std::nullopt, SIZE_MAX); });
    CO_TRY_ASSIGN(const std::vector<ShardId> ids, listed);
    std::vector<std::pair<std::uint64_t, std::uint64_t>> used{{0, kSegmentStart}};
    for (const ShardId& id : ids) {
        CO_TRY_ASSIGN(const std::optional<Row> row, co_await core_->index->fetch(id));
        if (!row || !row->large) continue;
        std::uint64_t stripe = 0;
        for (std::size_t i = 0; i < row->large->extents.size(); ++i) {
            const Extent& extent = row->large->extents[i];
            const std::uint64_t span = row->large->extent_span(i, stripe);
            stripe += extent.slices;
            if (extent.segment == segment->id) used.emplace_back(extent.offset, span);
        }
    }
    std::uint64_t bytes = 0;
    for (const auto& [offset, span] : used) bytes += span;
    if (bytes != kSegmentStart + segment->live) {
        co_return fail(Code::kCorrupt, "rows of the shards in a segment are missing");
    }
    std::ranges::sort(used);
    CO_TRY_ASSIGN(const OpenFile file, co_await core_->files.open(segment->file));
    std::uint64_t end = 0;
    for (const auto& [offset, span] : used) {
        if (offset > end) {
            CO_TRY(co_await file->punch(end, offset - end));
        }
        end = std::max(end, offset + span);
    }
    if (end < size_[segment->id]) {
        CO_TRY(co_await file->truncate(end));
    }
    CO_TRY(co_await file->sync());
    segment->end = end;
    core_->table.set_disk(segment.get(), bytes);
    co_return Result<void>();
}

}  // namespace hamster::shards
