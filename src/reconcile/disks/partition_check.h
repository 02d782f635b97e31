// Finds out whether a disk has the shards of a partition, without reading their rows
// (docs/adr/0098). The census has the sum of the shards that belong here, and the index that of the
// shards that are here. Each follows from its own rows, so nothing is remembered of an earlier
// comparison: it does not matter what has happened to either since.
//
// Only sums of real shards are set aside. So when the rest is equal, all expected shards are here,
// whatever changed meanwhile. Sums that differ prove nothing: then the rows are read. Control loop.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "meta/schema/weekly_turn.h"
#include "reconcile/context.h"
#include "reconcile/report.h"

namespace hamster::reconcile {

class PartitionCheck {
  public:
    explicit PartitionCheck(const DiskContext* context) : context_(context) {}

    // Whether the others may be asked. Else the partition is small, or its sums are not known.
    [[nodiscard]] bool is_summed(std::uint16_t partition) const;

    struct Expected {
        shards::ShardSum sum;
        std::uint64_t bytes = 0;    // of these shards, without their padding
        Backlog left_out;           // others, which their rows mark as never written
        bool has_unplaced = false;  // blobs from before the layout, which it gives to this disk
    };
    [[nodiscard]] Expected expected(std::uint16_t partition,
                                    const meta::PartitionPlaces& places) const;
    // True: the disk has the expected shards, and besides only garbage and those noted below. Never
    // of a partition with a blob whose loss is accepted, which is in no sum.
    runtime::Task<bool> matches(std::uint16_t partition, meta::PartitionPlaces places) const;
    // All that the orphan scan knows of there.
    void note_unneeded(std::uint16_t partition, shards::ShardSum sum);

  private:
    runtime::Task<Result<bool>> compare(std::uint16_t partition,
                                        const meta::PartitionPlaces* places) const;

    const DiskContext* context_;
    std::map<std::uint16_t, shards::ShardSum> unneeded_;
};

// The partitions that a scan reads whatever their sums say: those whose weekly turn has come, and
// those that it has begun to read. Each stays until it is read to its end, so that equal sums hide
// no block that the disk has failed to read.
class OwedReads {
  public:
    explicit OwedReads(std::uint64_t unix_ms) : turn_(unix_ms) {}
    void advance(std::uint64_t unix_ms);
    void begin(std::uint16_t partition) { is_owed_[partition] = true; }
    void end(std::uint16_t partition) { is_owed_[partition] = false; }
    [[nodiscard]] bool includes(std::uint16_t partition) const { return is_owed_[partition]; }

  private:
    meta::WeeklyTurn turn_;
    std::vector<bool> is_owed_ = std::vector<bool>(base::partitions());
};

// Whether a slot of this disk still has sources; and whether the disk is a source.
bool takes_over(const meta::PartitionPlaces& places, const base::DiskId& disk);
bool hands_over(const meta::PartitionPlaces& places, const base::DiskId& disk);

}  // namespace hamster::reconcile
