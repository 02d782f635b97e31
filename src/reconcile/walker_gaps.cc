// The part of Walker that tells the leader which shards this node has lost.
#include <algorithm>
#include <utility>

#include "base/partitions.h"
#include "meta/view/blob_walk.h"
#include "reconcile/walker.h"

namespace hamster::reconcile {

namespace {

using GapKind = proto::ShardGaps::Shard::Kind;

constexpr int kMostNamedGaps = 1024;  // 24 KB in an answer that is sent each second
constexpr std::size_t kSampledBlobs = 256;
// A disk that lacks more than one in so many shards of the sample is not trusted.
constexpr std::size_t kDoubtOneIn = 8;

// Names shards while there is room, and then their partitions.
class GapList {
  public:
    // False: there is no room.
    bool name(const shards::ShardId& shard, GapKind kind) {
        if (gaps_.shards_size() >= kMostNamedGaps) return false;
        proto::ShardGaps::Shard& named = *gaps_.add_shards();
        named.set_blob_id(std::string(shard.blob.view()));
        named.set_slot(shard.slot.value);
        named.set_kind(kind);
        return true;
    }
    void add(const shards::ShardId& shard, GapKind kind) {
        if (!name(shard, kind)) add_partition(base::partition_of(shard.blob));
    }
    void add_partition(std::uint16_t partition) {
        if (!has_[partition]) gaps_.add_partitions(partition);
        has_[partition] = true;
    }
    proto::ShardGaps take() { return std::move(gaps_); }

  private:
    proto::ShardGaps gaps_;
    std::vector<bool> has_ = std::vector<bool>(base::partitions());
};

}  // namespace

proto::ShardGaps Walker::gaps() const {
    constexpr GapKind kAbsent = proto::ShardGaps::Shard::ABSENT;
    GapList list;
    for (const shards::ShardId& shard : beyond_repair_) {
        list.add(shard, proto::ShardGaps::Shard::BEYOND_REPAIR);
    }
    suspects_.for_each([&list](const shards::ShardId& shard, std::uint64_t bytes) {
        if (bytes > 0) list.add(shard, proto::ShardGaps::Shard::DAMAGED);
    });
    for (const shards::ShardId& shard : sample_.lost) list.add(shard, kAbsent);
    for (std::uint16_t partition = 0; partition < base::partitions(); ++partition) {
        const auto& [lacks, walked] = partitions_[partition];
        // On a disk in doubt, a shard that seems to be on its way may have been here already.
        const bool is_open = (walked == 0 && lacks.is_empty()) || lacks.moving.blobs > 0;
        if (doubts_all() || (sample_.is_in_doubt && is_open) ||
            lacks.lost > lacks.first_lost.size()) {
            list.add_partition(partition);
            continue;
        }
        for (const shards::ShardId& shard : lacks.first_lost) list.add(shard, kAbsent);
    }
    // Many of these have only not moved here yet. If they are lost, a walk follows soon.
    suspects_.for_each([&list](const shards::ShardId& shard, std::uint64_t bytes) {
        if (bytes == 0) list.name(shard, kAbsent);
    });
    return list.take();
}

// A sample that cannot be read changes nothing: the walk meets the same error, and tells of it.
runtime::Task<void> Walker::take_sample(meta::View view) {
    auto work = [view] {
        return meta::blobs_between(view, 0, base::partitions(), std::nullopt, kSampledBlobs);
    };
    const auto blobs = co_await runtime::run_blocking(&context_->control->pool, std::move(work),
                                                      runtime::WorkKind::kComputes);
    if (!blobs) co_return;
    if (auto sample = sample_of(view, *blobs)) sample_ = std::move(*sample);
}

Result<Walker::Sample> Walker::sample_of(const meta::View& view,
                                         std::span<const meta::BlobEntry> blobs) const {
    const objects::Options& options = context_->node->options;
    const std::vector<base::NodeId> only_here{options.self};
    Sample sample;
    std::size_t expected = 0;
    for (const auto& [id, blob] : blobs) {
        if (meta::is_accepted_as_lost(blob)) continue;
        TRY_ASSIGN(const meta::PartitionPlaces places, view.places(base::partition_of(id)));
        TRY_ASSIGN(const objects::Shape shape, objects::shape_of(blob));
        for (std::uint32_t i = 0; i < shape.width(); ++i) {
            const shards::ShardId shard{id, base::Slot{static_cast<std::uint8_t>(i)}};
            if (meta::places_of(blob, places, shard.slot, options.founder) != only_here) continue;
            ++expected;
            TRY_ASSIGN(const bool is_present, repairer_->is_present(shard, shape));
            if (!is_present) sample.lost.push_back(shard);
        }
    }
    const bool has_seen_all = blobs.size() < kSampledBlobs;
    sample.is_all = has_seen_all;
    sample.is_in_doubt = !has_seen_all && sample.lost.size() * kDoubtOneIn > expected;
    return sample;
}

// At the start, and in the first round. Without a layout no walk follows, so a sample that
// has found losses is taken again in each round.
runtime::Task<void> Walker::renew_sample() {
    const bool had_round = is_sampled_ && surveyed_at_ >= runtime::Time{};
    if (surveyed_layout_ || (had_round && sample_.lost.empty())) co_return;
    auto viewed = co_await context_->metadata->view();
    if (!viewed) co_return;
    co_await take_sample(std::move(*viewed));
    is_sampled_ = true;
}

std::uint32_t Walker::unchecked_percent() const {
    if (surveyed_layout_ || (is_sampled_ && sample_.is_all)) return 0;
    const auto layout = context_->metadata->here().layout();
    if (is_sampled_ && layout && layout->version() == 0) return 0;  // no walk follows
    const auto walked = std::ranges::count_if(partitions_, [](const Partition& partition) {
        return partition.walked > 0 || !partition.lacks.is_empty();
    });
    return std::max(1U, 100 - static_cast<std::uint32_t>(walked * 100 / base::partitions()));
}

// A walk knows better than the sample.
void Walker::retire_sample() {
    if (!surveyed_layout_) return;
    sample_.lost.clear();
    if (!sample_.is_in_doubt) return;
    sample_.is_in_doubt = std::ranges::any_of(
        partitions_, [](const Partition& partition) { return partition.lacks.moving.blobs > 0; });
}

}  // namespace hamster::reconcile
