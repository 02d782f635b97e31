#include "shards/segment_list.h"

#include <algorithm>

#include "shards/window.h"

namespace hamster::shards {

namespace {

constexpr std::size_t kListedPerTurn = 128;       // records, before others get the loop
constexpr std::size_t kRowsPerListingJob = 4096;  // so that a stop does not wait long

struct Listing {
    std::uint32_t segment = 0;
    std::shared_ptr<const kv::Snapshot> rows;
    std::uint64_t homes = 0;                                  // found in the segment, seals too
    std::vector<std::pair<std::uint32_t, ShardInfo>> shards;  // with their offsets

    void take(ShardId id, const Row& row) {
        if (row.home.segment == segment) ++homes;
        if (!row.large && row.home.segment == segment) {
            shards.emplace_back(row.home.offset, row.info(id));
        } else if (row.large && row.large->extents.front().segment == segment) {
            shards.emplace_back(row.large->extents.front().offset, row.info(id));
        }
    }
};

template <class Fn>
runtime::Task<Result<void>> list_on_pool(Core* core, Fn fn) {
    if (core->stopping) co_return fail(Code::kUnavailable, "the shard store is stopping");
    co_return co_await runtime::run_blocking(&core->world->pool, std::move(fn),
                                             runtime::WorkKind::kBackground);
}

// What is moved meanwhile goes to a segment with a higher number.
Result<void> list_extents(const Index* index, Listing* out) {
    TRY_ASSIGN(const auto ids, index->in_segment(out->segment, std::nullopt, SIZE_MAX));
    for (const ShardId& id : ids) {
        TRY_ASSIGN(const std::optional<Row> row, index->get(id));
        if (row) out->take(id, *row);
    }
    return {};
}

// No row leads from a small segment to its shards, but its records name them.
runtime::Task<Result<void>> list_records(Core* core, SegmentRef segment, Listing* out) {
    Window window(&core->files, segment, kSegmentStart, segment->end);
    std::vector<Header> headers;
    const auto take_live = [&]() -> Result<void> {
        for (const Header& header : std::exchange(headers, {})) {
            const ShardId id{header.blob, header.slot};
            TRY_ASSIGN(const std::optional<Row> row, row_in(*out->rows, id));
            if (row && row->sequence == header.sequence) out->take(id, *row);
        }
        return {};
    };
    std::uint64_t turn = kSegmentStart;  // where this one began
    for (bool has_more = true; has_more;) {
        auto step = co_await window.next();
        const std::optional<ScanRecord> record =
            step.value_or(std::nullopt);  // the count will tell
        has_more = record.has_value();
        if (record) {
            headers.push_back(record->header);
            if (headers.size() < kListedPerTurn && record->next - turn < Window::kWindowBytes)
                continue;
            turn = record->next;
        }
        auto taken = co_await list_on_pool(core, take_live);
        CO_TRY(taken);
    }
    co_return Result<void>();
}

// Some records are damaged, and those are the ones that a scrub must get.
runtime::Task<Result<void>> list_by_all_rows(Core* core, Listing* out) {
    out->shards.clear();
    std::optional<ShardId> last;
    bool has_more = true;
    const auto take_some = [&]() -> Result<void> {
        TRY_ASSIGN(const auto rows, core->index->rows(last, kRowsPerListingJob));
        for (const auto& [id, row] : rows) out->take(id, row);
        has_more = rows.size() == kRowsPerListingJob;
        if (has_more) last = rows.back().first;
        return {};
    };
    for (;;) {
        auto taken = co_await list_on_pool(core, take_some);
        if (!taken || !has_more) co_return taken;
    }
}

}  // namespace

runtime::Task<Result<std::optional<SegmentShards>>> list_next_segment(Core* core,
                                                                      std::uint32_t from) {
    SegmentRef segment;
    std::uint64_t before = 0;
    for (const auto& [id, one] : core->table.all()) {
        if (id >= from && one->live > 0) {
            segment = one;
            break;
        }
        before += one->live;
    }
    if (segment == nullptr) co_return std::nullopt;
    const std::uint64_t all = std::max(core->meters.stats().live_bytes, before + segment->live);
    SegmentShards out{segment->id, static_cast<std::uint32_t>(before * 100 / all), {}};
    Listing listing{segment->id, core->index->store()->snapshot(), 0, {}};
    const std::uint64_t homes = segment->records;  // of the same moment as the snapshot
    Result<void> listed;
    if (segment->lane == Lane::kLarge) {
        const auto work = [&] { return list_extents(core->index.get(), &listing); };
        listed = co_await list_on_pool(core, work);
    } else {
        listed = co_await list_records(core, segment, &listing);
        const bool lacks_some = listing.homes != homes && segment->records > 0;
        if (listed && lacks_some) listed = co_await list_by_all_rows(core, &listing);
    }
    CO_TRY(listed);
    std::ranges::sort(listing.shards, {}, [](const auto& entry) { return entry.first; });
    out.shards.reserve(listing.shards.size());
    for (const auto& [offset, shard] : listing.shards) out.shards.push_back(shard);
    co_return out;
}

}  // namespace hamster::shards
