#include "shards/cut_segments.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "base/log.h"

namespace hamster::shards {

namespace {

constexpr std::size_t kRowsAtOnce = 1024;
using BySegment = std::map<std::uint32_t, std::uint64_t>;

// Where the last extent of the shard in this segment ends.
std::uint64_t end_in(const Geometry& geometry, std::uint32_t segment) {
    std::uint64_t end = 0;
    std::uint64_t stripe = 0;
    for (std::size_t i = 0; i < geometry.extents.size(); ++i) {
        const Extent& extent = geometry.extents[i];
        if (extent.segment == segment) {
            end = std::max(end, extent.offset + geometry.extent_span(i, stripe));
        }
        stripe += extent.slices;
    }
    return end;
}

Result<void> find_cut_extents(Core* core, Segment* segment, std::uint64_t size, BySegment* counts) {
    TRY_ASSIGN(const auto ids, core->index->in_segment(segment->id, std::nullopt, SIZE_MAX));
    for (const ShardId& id : ids) {
        TRY_ASSIGN(const std::optional<Row> row, core->index->get(id));
        if (!row || !row->large) continue;
        const std::uint64_t end = end_in(*row->large, segment->id);
        segment->end = std::max(segment->end, end);
        if (end <= size) continue;
        core->note_damaged(id);
        ++(*counts)[segment->id];
    }
    return {};
}

// No row leads from a small segment to its shards: this reads all.
Result<void> find_cut_homes(Core* core, const BySegment& sizes, BySegment* counts) {
    for (std::optional<ShardId> last; !sizes.empty();) {
        TRY_ASSIGN(const auto rows, core->index->rows(last, kRowsAtOnce));
        if (rows.empty()) break;
        last = rows.back().first;
        for (const auto& [id, row] : rows) {
            const auto size = sizes.find(row.home.segment);
            const std::uint64_t end =
                std::uint64_t{row.home.offset} + kHeaderBytes + row.home.length;
            if (size == sizes.end() || end <= size->second) continue;
            core->note_damaged(id);
            ++(*counts)[row.home.segment];
        }
    }
    return {};
}

}  // namespace

Result<void> find_cut_shards(Core* core, const BySegment& sizes) {
    BySegment counts;
    BySegment short_ones;  // of the small lane
    for (const auto& [id, segment] : core->table.all()) {
        if (segment->live == 0) continue;
        const std::uint64_t size = sizes.at(id);
        if (segment->lane == Lane::kSmall) {
            if (size < segment->end) short_ones.emplace(id, size);
        } else if (size < segment->end || !segment->sealed) {
            TRY(find_cut_extents(core, segment.get(), size, &counts));
        }
    }
    TRY(find_cut_homes(core, short_ones, &counts));
    for (const auto& [id, count] : counts) {
        const SegmentRef segment = core->table.find(id);
        segment->stuck = true;  // somebody may have the whole file
        LOG_ERROR("shards", "{} is cut short: it has {} of {} bytes. Damaged shards: {}",
                  segment_path(core->segments_dir, id, segment->lane), sizes.at(id), segment->end,
                  count);
    }
    return {};
}

}  // namespace hamster::shards
