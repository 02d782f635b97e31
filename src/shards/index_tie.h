// Ties an index on another drive to its segments. Either drive can be set back, or used without the
// other, and an index that does not fit would hide shards or free their space. After each flush,
// and before anything is freed by it, the segments' disk gets a new random stamp that the flushed
// index has named in advance. Control loop.
#pragma once

#include <map>
#include <string>

#include "shards/index.h"

namespace hamster::shards {

class IndexTie {
  public:
    // `home`: where the index would be on the disk of `world`.
    IndexTie(runtime::World* world, std::string home) : world_(world), home_(std::move(home)) {}

    // At a start, before the index is changed. Removes an index in `home`, which would go stale.
    // kCorrupt: `index` is not new, and not of this state of the disk.
    runtime::Task<Result<void>> begin(Index* index, bool is_new);
    // kCorrupt: the index knows records that the disk does not have yet.
    runtime::Task<Result<void>> check_newest(Files* files,
                                             const std::map<std::uint32_t, SegmentRow>* rows,
                                             const SegmentTable::Map* segments);
    // After a flush; one at a time.
    runtime::Task<Result<void>> advance(Index* index);
    // One of the checks has failed.
    [[nodiscard]] bool was_broken() const { return was_broken_; }

  private:
    runtime::Task<Result<void>> clear_home();
    Result<void> name_next(Index* index, const std::string& stamp);
    std::unexpected<Error> broken();

    runtime::World* world_;
    const std::string home_;
    std::string next_;           // the stamp that the index names for its next flush
    bool may_be_ahead_ = false;  // the index was flushed after the disk got its stamp
    bool was_broken_ = false;
};

}  // namespace hamster::shards
