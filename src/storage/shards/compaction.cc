#include "shards/compaction.h"

#include <algorithm>

#include "base/assert.h"
#include "base/log.h"
#include "shards/record_iterator.h"

namespace hamster::shards {

namespace {
// Each record costs an index look-up on the loop that also serves requests, so the rewrite yields
// after this many.
constexpr std::size_t kRecordsPerTurn = 32;
constexpr std::size_t kMovesAtOnce = 64;
}  // namespace

std::shared_ptr<Append> make_commit_record(ShardId id, const Geometry& geometry,
                                           std::uint64_t committed_ms) {
    std::string payload;
    encode_geometry(payload, geometry);
    auto commit_record = std::make_shared<Append>();
    commit_record->kind = Kind::kCommit;
    commit_record->id = id;
    commit_record->payload = base::Buffer::copy_of(base::as_bytes(payload));
    commit_record->payload_hash = hash_payload(commit_record->payload.bytes());
    commit_record->committed_ms = committed_ms;
    commit_record->large = geometry;
    return commit_record;
}

// A `dying` segment awaits deletion, a `stuck` one has damage that compaction cannot move, and
// `pins` are held by unfinished writes.
bool can_be_compacted(const Segment& segment) {
    return segment.sealed && !segment.dying && !segment.stuck && segment.pins == 0 &&
           segment.live > 0;
}

SegmentRef Compactor::choose() const {
    SegmentRef best;
    double best_share = 1;
    // A deleted large shard frees its space at once, but a small one only by compaction. When a new
    // node takes over a part of the shards, each segment loses far less than half of its shards. So
    // the threshold for small segments rises when space is short.
    const double small_below =
        core_->space.is_short()
            ? std::max(core_->options.compact_below, core_->options.compact_when_short_below)
            : core_->options.compact_below;
    for (const auto& [id, segment] : core_->table.all()) {
        if (!can_be_compacted(*segment)) continue;
        // The share is of a full-size segment, so that segments which a restart cut short are
        // merged too.
        const std::uint64_t size = segment->lane == Lane::kSmall
                                       ? core_->options.small_segment_bytes
                                       : core_->options.segment_bytes;
        const double share = static_cast<double>(segment->live) / static_cast<double>(size);
        const double below =
            segment->lane == Lane::kSmall ? small_below : core_->options.compact_below;
        if (share >= std::min(below, best_share)) continue;
        best = segment;
        best_share = share;
    }
    return best;
}

runtime::Task<Result<bool>> Compactor::run() {
    if (running_) co_return false;
    running_ = true;
    SegmentRef segment = choose();
    // Otherwise take a large segment in which hole punching has freed nothing, as on btrfs.
    if (segment == nullptr) segment = co_await trapped_.choose();
    running_ = false;
    if (segment == nullptr) co_return false;
    auto rewrote = co_await run_on(std::move(segment));
    co_return rewrote;
}

runtime::Task<Result<bool>> Compactor::run_on(SegmentRef segment) {
    if (running_) co_return false;
    running_ = true;
    core_->meters.compacted(segment->live);
    const Result<void> done = co_await rewrite(std::move(segment));
    running_ = false;
    CO_TRY(done);
    co_return true;
}

runtime::Task<Result<void>> Compactor::rewrite(SegmentRef segment) {
    const std::uint64_t before = segment->live;
    LOG_DEBUG("shards", "compacting segment {}", segment->id);
    if (segment->lane == Lane::kSmall) {
        CO_TRY(co_await rewrite_small(segment));
    } else {
        CO_TRY(co_await rewrite_large(segment));
    }
    if (segment->live > 0) {
        // A header is damaged, or a sector unreadable: the bytes stay where they are until repair
        // replaces the shard.
        segment->stuck = true;
        LOG_WARN("shards", "segment {} keeps {} bytes that cannot be moved", segment->id,
                 segment->live);
    }
    reclaimer_->record_dead_segment();
    LOG_DEBUG("shards", "compacted segment {}: {} live bytes moved", segment->id,
              before - segment->live);
    co_return Result<void>();
}

std::shared_ptr<Append> Compactor::plan_move(const Segment& segment, const Header& header,
                                             base::Bytes payload,
                                             const Result<std::optional<Row>>& row) {
    const ShardId id{header.blob, header.slot};
    if (!row || !*row) return nullptr;
    const Row& current = **row;
    if (current.commit_record.segment != segment.id ||
        current.commit_record.offset != header.offset)
        return nullptr;
    std::shared_ptr<Append> move;
    if (current.large) {
        move = make_commit_record(id, *current.large, current.committed_ms);
    } else {
        move = std::make_shared<Append>();
        move->id = id;
        move->payload = base::Buffer::copy_of(payload);
        // The stored checksum is kept, so that a damaged payload still fails verification after the
        // move.
        move->payload_hash = header.payload_hash;
        move->committed_ms = current.committed_ms;
    }
    move->replaces = current.sequence;
    return move;
}

runtime::Task<Result<void>> Compactor::append_all(Appends appends) {
    std::vector<runtime::Task<Result<bool>>> tasks;
    tasks.reserve(appends.size());
    for (auto& append : appends) {
        tasks.push_back(small_->append(std::move(append)));
    }
    auto outcomes = co_await runtime::when_all(std::move(tasks));
    for (auto& outcome : outcomes) {
        CO_TRY(outcome);
    }
    co_return Result<void>();
}

runtime::Task<Result<void>> Compactor::rewrite_small(SegmentRef segment) {
    RecordIterator window(&core_->files, segment, kSegmentStart, segment->end);
    Appends appends;
    std::size_t bytes = 0;
    for (std::size_t seen = 1;; ++seen) {
        if (seen % kRecordsPerTurn == 0) co_await core_->world->clock.sleep(runtime::Micros(0));
        CO_TRY_ASSIGN(const std::optional<ScanRecord> record, co_await window.next());
        if (record) {
            const ShardId id{record->header.blob, record->header.slot};
            const auto row = co_await core_->index->fetch(id);
            auto move = plan_move(*segment, record->header, record->payload, row);
            if (move == nullptr) continue;  // removed or replaced, so damage to it does not matter
            if (!record->payload_ok) {
                core_->meters.corrupt_slice_at(id.blob, segment->id, record->header.offset);
                core_->record_damaged(move->id);
                const bool is_unread =
                    touches(window.bad_blocks(), record->header.offset, record->next);
                if (is_unread && !move->large) continue;  // its row can rebuild a commit record
            }
            bytes += move->payload.size() + kHeaderBytes;
            appends.push_back(std::move(move));
        }
        const bool is_full = bytes >= SmallLane::kGroupBytes || appends.size() == kMovesAtOnce;
        if (is_full || (!record && !appends.empty())) {
            CO_TRY(co_await append_all(std::exchange(appends, {})));
            bytes = 0;
        }
        if (!record || core_->stopping) co_return Result<void>();
    }
}

runtime::Task<Result<void>> Compactor::rewrite_large(SegmentRef segment) {
    std::optional<ShardId> last;
    for (;;) {
        const auto list = [&] { return core_->index->in_segment(segment->id, last, 64); };
        CO_TRY_ASSIGN(const std::vector<ShardId> ids, co_await core_->index->read(list));
        if (ids.empty() || core_->stopping) co_return Result<void>();
        for (const ShardId& id : ids) {
            CO_TRY(co_await move_shard(segment, id));
        }
        last = ids.back();
    }
}

runtime::Task<Result<void>> Compactor::move_shard(SegmentRef segment, ShardId id) {
    CO_TRY_ASSIGN(const std::optional<Row> row, co_await core_->index->fetch(id));
    if (!row || !row->large) co_return Result<void>();
    Geometry moved = *row->large;
    moved.extents.clear();
    std::vector<std::shared_ptr<LargeWrite>> writes;
    std::uint32_t stripe = 0;
    Result<void> outcome;
    for (const Extent& extent : row->large->extents) {
        if (extent.segment != segment->id) {
            moved.extents.push_back(extent);
        } else if (outcome) {
            const std::uint64_t bytes = std::uint64_t{extent.slices} * row->large->slice_bytes;
            auto write = std::make_shared<LargeWrite>(core_, large_, reclaimer_, id, bytes, stripe);
            writes.push_back(write);
            outcome = co_await copy_extent(segment, id, &*row->large, stripe, extent, write.get());
            const auto& fresh = write->geometry().extents;
            moved.extents.insert(moved.extents.end(), fresh.begin(), fresh.end());
        }
        stripe += extent.slices;
    }
    // A shard that cannot be read stays where it is, and does not stop the move of the others.
    const bool stays = !outcome && outcome.error().code == Code::kCorrupt;
    bool keep = false;
    if (outcome) {
        auto commit_record = make_commit_record(id, moved, row->committed_ms);
        commit_record->replaces = row->sequence;
        auto appended = co_await small_->append(std::move(commit_record));
        // A commit record whose write failed may be on the disk anyway, and be found by recovery.
        // So the copy must not be punched: it stays as garbage in its segment.
        keep = !appended || *appended;
        if (!appended) outcome = std::unexpected(appended.error());
    }
    for (const auto& write : writes) {
        if (keep) {
            write->unpin();
        } else {
            write->give_up();
        }
    }
    if (stays) co_return Result<void>();
    co_return outcome;
}

runtime::Task<Result<SliceRead>> Compactor::read_place(SegmentRef segment, SlicePlace place,
                                                       ShardId id, std::uint32_t stripe) {
    CO_TRY_ASSIGN(const OpenFile file, co_await core_->files.open(segment->file));
    auto read = co_await read_record(file, segment, place, id, stripe);
    // The error may be transient.
    if (!read) read = co_await read_record(file, segment, place, id, stripe);
    if (read || read.error().code != Code::kIo) co_return read;
    core_->record_damaged(id);
    co_return fail(Code::kCorrupt, std::move(read).error().context);
}

runtime::Task<Result<void>> Compactor::copy_extent(SegmentRef segment, ShardId id,
                                                   const Geometry* geometry,
                                                   std::uint32_t first_stripe, Extent extent,
                                                   LargeWrite* out) {
    out->set_slice_bytes(geometry->slice_bytes);
    Result<void> outcome;
    for (std::uint32_t i = 0; i < extent.slices && outcome; ++i) {
        const std::uint32_t stripe = first_stripe + i;
        const SlicePlace place{segment->id, segment->generation,
                               extent.offset + i * large_span(geometry->slice_bytes),
                               geometry->slice_length(stripe), Lane::kLarge};
        auto read = co_await read_place(segment, place, id, stripe);
        if (!read) {
            outcome = std::unexpected(read.error());
            break;
        }
        std::uint64_t hash = read->header.payload_hash;
        if (!read->payload_ok) {
            // This raises no alarm yet. The shard may have been removed and punched, either just
            // now, or on a full disk before a crash that brought its row back.
            core_->record_damaged(id);
            if (read->payload.size() != place.length) {
                read->payload = base::Buffer(place.length);
                read->payload.resize(place.length);
                std::ranges::fill(read->payload.writable(), std::byte{0});
            }
            // The stored checksum is lost. A wrong one keeps the copy from passing for good data.
            if (!read->header_ok) hash = ~hash_payload(read->payload.bytes());
        }
        outcome = co_await out->add(std::move(read->payload), hash);
    }
    auto drained = co_await out->drain();
    if (outcome) outcome = drained;
    co_return outcome;
}

}  // namespace hamster::shards
