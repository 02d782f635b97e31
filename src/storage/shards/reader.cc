#include "shards/reader.h"

#include "base/assert.h"
#include "base/log.h"
#include "base/planted.h"
#include "runtime/cut_off.h"
#include "runtime/framed_read.h"

namespace hamster::shards {

std::optional<SlicePlace> locate(const Row& row, std::uint32_t stripe) {
    if (!row.large) {
        if (stripe != 0) return std::nullopt;
        return locate_commit_record(row);
    }
    const Geometry& geometry = *row.large;
    if (stripe >= geometry.slices()) return std::nullopt;
    std::uint32_t first = 0;
    for (const Extent& extent : geometry.extents) {
        if (stripe - first < extent.slices) {
            const std::uint32_t stride = large_span(geometry.slice_bytes);
            return SlicePlace{extent.segment, extent.generation,
                              extent.offset + (stripe - first) * stride,
                              geometry.slice_length(stripe), Lane::kLarge};
        }
        first += extent.slices;
    }
    HAMSTER_ASSERT(false, stripe, first);
    return std::nullopt;
}

SlicePlace locate_commit_record(const Row& row) {
    return {row.commit_record.segment,
            0,
            row.commit_record.offset,
            row.commit_record.length,
            Lane::kSmall,
            row.large ? Kind::kCommit : Kind::kSlice};
}

runtime::FileRange locate_run(const Row& row, std::uint32_t stripe, std::uint32_t more) {
    if (!row.large || more == 0) return {};
    std::uint32_t end = 0;
    for (const Extent& extent : row.large->extents) {
        end += extent.slices;
        if (stripe >= end) continue;
        more = std::min({more, end - 1 - stripe, ReadAhead::kLongestRun - 1});
        if (more == 0) break;
        const std::uint64_t stride = large_span(row.large->slice_bytes);
        return {extent.offset + (stripe + extent.slices - end) * stride,
                more * stride + large_span(row.large->slice_length(stripe + more))};
    }
    return {};
}

runtime::Task<Result<SliceRead>> read_record(OpenFile file, std::shared_ptr<const Segment> segment,
                                             SlicePlace place, ShardId id, std::uint32_t stripe,
                                             runtime::FileRange ahead) {
    const bool small = place.lane == Lane::kSmall;
    const runtime::RecordLayout framing{
        .offset = place.offset,
        .head_bytes = small ? kHeaderBytes : 0,
        .payload_bytes = place.length,
        .tail_bytes = small ? 0 : large_span(place.length) - place.length,
        .ahead = ahead};
    SliceRead out;
    CO_TRY_ASSIGN(std::optional<runtime::RecordBytes> read,
                  co_await runtime::read_framed(file.get(), framing));
    if (!read) co_return out;
    auto header = decode_header(base::Bytes(read->frame).last(kHeaderBytes));
    if (header) {
        out.header = *header;
        out.header_ok = header->kind == place.kind && header->segment == place.segment &&
                        header->generation == segment->generation &&
                        header->offset == place.offset && header->length == place.length &&
                        header->stripe == stripe && header->blob == id.blob &&
                        header->slot == id.slot;
        if (base::simulator_injects(base::Bug::kShardNoAddress)) {
            out.header_ok = header->kind == place.kind && header->length == place.length;
        }
        out.payload_ok = out.header_ok && read->hash == header->payload_hash;
    }
    out.payload = std::move(read->payload);
    co_return out;
}

namespace {

// If `stripe` is nullopt, reads the commit record.
runtime::Task<Result<base::Buffer>> read_verified(Core* core, ShardId id,
                                                  std::optional<std::uint32_t> stripe,
                                                  ReadAhead ahead) {
    std::optional<SlicePlace> tried;
    std::shared_ptr<const Segment> tried_in;
    std::optional<Error> unopened;  // the errors of the last attempt
    std::optional<Error> unread;
    for (;;) {
        auto found = core->index->peek(id);
        if (!found) found = co_await core->index->fetch(id);
        CO_TRY_ASSIGN(const std::optional<Row> row, found);
        if (!row) co_return fail(Code::kNotFound, "no such shard");
        const std::optional<SlicePlace> place =
            stripe ? locate(*row, *stripe) : std::optional(locate_commit_record(*row));
        if (!place) co_return fail(Code::kNotFound, "no such slice in this shard");
        const std::shared_ptr<const Segment> segment = core->table.find(place->segment);
        // A failed read is retried if compaction has moved the slice meanwhile. If the index has
        // not changed, the failure is real. Each further iteration follows a completed move, so the
        // loop ends.
        if (tried == place && tried_in == segment) break;
        tried = place;
        tried_in = segment;
        unopened.reset();
        unread.reset();
        if (segment == nullptr ||
            (place->generation != 0 && place->generation != segment->generation))
            continue;
        auto opened = co_await core->files.open(segment->file);
        // Most likely the segment is being deleted, and the index has the new place.
        if (!opened) {
            unopened = opened.error();
            continue;
        }
        // For a reader that goes through the segments in order, `sweep` decides what to read ahead.
        const runtime::FileRange run = ahead.neighbours
                                           ? core->sweep.record_read(place->segment, place->offset)
                                           : locate_run(*row, stripe.value_or(0), ahead.slices);
        auto read = co_await read_record(*opened, segment, *place, id, stripe.value_or(0), run);
        if (!read && read.error().code == Code::kIo) {
            unread = read.error();
            continue;
        }
        CO_TRY_ASSIGN(SliceRead record, read);
        if (record.payload_ok) co_return std::move(record.payload);
    }
    // Errors of a drive that was cut off (taken out of use) say nothing about its data, so they are
    // not reported as damage.
    const auto drive = core->world->disk.drive_of(core->segments_dir);
    if (drive != nullptr && !drive->why_cut_off().empty()) {
        co_return runtime::cut_off_error(drive->path(), drive->why_cut_off());
    }
    if (unopened) {
        LOG_WARN("shards", "blob {} slot {} cannot be read now: {}", id.blob.hex(), id.slot.value,
                 unopened->context);
        co_return std::unexpected(*std::move(unopened));
    }
    core->meters.corrupt_slice_at(id.blob, tried->segment, tried->offset);
    LOG_ERROR("shards", "{} {}: blob {} slot {} stripe {} in segment {} at {}",
              unread ? "unreadable" : "corrupt",
              tried->kind == Kind::kCommit ? "commit record" : "slice", id.blob.hex(),
              id.slot.value, stripe.value_or(0), tried->segment, tried->offset);
    if (unread) co_return std::unexpected(*std::move(unread));
    co_return fail(Code::kCorrupt, "a stored slice fails verification");
}

}  // namespace

runtime::Task<Result<base::Buffer>> read_slice(Core* core, ShardId id, std::uint32_t stripe,
                                               ReadAhead ahead) {
    return read_verified(core, id, stripe, ahead);
}

runtime::Task<Result<base::Buffer>> read_commit_record(Core* core, ShardId id) {
    return read_verified(core, id, std::nullopt, {});
}

}  // namespace hamster::shards
