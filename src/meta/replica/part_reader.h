// Reads a snapshot of the rows in parts of bounded size, on the pool. It gives the last part only
// if no row was missing (row_check.h), so that nobody takes a short copy for a whole one.
#pragma once

#include <atomic>
#include <utility>

#include "meta/replica/row_check.h"
#include "meta/replica/snapshot.h"

namespace hamster::meta {

class PartReader {
  public:
    // `is_over` ends a long read with kUnavailable; may be null.
    PartReader(runtime::World* world, OutgoingSnapshot from, const std::atomic<bool>* is_over)
        : world_(world), from_(std::move(from)), is_over_(is_over) {}

    // The part behind `after`, which is row number `rows_before`; nothing in front of the first
    // one. Unless the part before ended there, all rows up to it are read again. kCorrupt: the
    // store is damaged. One call at a time.
    runtime::Task<Result<proto::SnapshotPart>> read(std::uint64_t rows_before, std::string after);

  private:
    Result<proto::SnapshotPart> fill(std::uint64_t rows_before, const std::string& after);
    Result<void> resume(std::uint64_t rows_before, const std::string& after);

    runtime::World* world_;
    const OutgoingSnapshot from_;
    const std::atomic<bool>* is_over_;
    RowCheck check_;
    std::string last_;  // the last key that check_ has seen
};

}  // namespace hamster::meta
