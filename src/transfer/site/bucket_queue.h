// Which buckets a pass of the second site's job compares. Their settings can be far larger than
// memory, so a pass takes only a few of those that may differ, and the rules leave the others as
// they are. It is kept between the passes, and starts with all buckets. One thread at a time.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "meta/view/following.h"
#include "transfer/site/goal.h"

namespace hamster::transfer {

class BucketQueue {
  public:
    // Adds the buckets of both sites to `at`, which has all else: those whose turn it is with their
    // settings, and the others in `at->resting`. Not for a loop.
    Result<void> add_buckets(const meta::View& view, std::uint32_t level, Situation* at);
    // The last pass has found nothing to do for its buckets, and has noted their differences.
    void settle();
    // Whether the last pass had all buckets that may differ.
    [[nodiscard]] bool is_drained() const { return is_drained_; }

  private:
    // What the rules need of a bucket that rests.
    struct Known {
        std::optional<proto::DescribedBucket> wanted;  // without its settings
        std::vector<proto::Difference> differences;    // without their long texts
        bool has_owner_here = false;
    };

    Result<void> note_changes(const meta::View& view, const Situation& at);
    Result<void> read_known(const meta::View& view, const std::string& name);
    Result<void> read_all_known(const meta::View& view, const Situation& at);
    void queue(const std::string& name);
    // Answers the bytes that it has added to `at`.
    Result<std::size_t> add_whole(const meta::View& view, std::uint32_t level,
                                  const std::string& name, Situation* at);
    Result<std::set<std::string>> naming_newcomers(const meta::View& view,
                                                   const Situation& at) const;

    meta::BucketChanges changes_;
    std::string circumstances_;  // all else on which the rules for buckets depend
    std::map<std::string, Known> known_;
    std::deque<std::string> queue_;  // the buckets that may differ, the next one first
    std::set<std::string> queued_;
    std::set<std::string> compared_;  // in the last pass
    bool is_drained_ = true;
};

}  // namespace hamster::transfer
