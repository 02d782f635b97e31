// Reads the records of the feed. Sequences rise by one, except that they leap after a recovery, so
// that no number is ever used for two records. Any thread. Format: docs/formats/feed.md.
//
// A row that cannot be read is a kContradiction; other errors are those of the store.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "meta/view/view.h"

namespace hamster::meta {

struct FeedEntry {
    proto::FeedRecord record;
    proto::FeedRow row;  // the record as it is hashed, and its chain
};

// nullopt: the cluster is below the level of the feed.
Result<std::optional<proto::FeedHead>> feed_head(const View& view);
// nullopt: the feed has no such record.
Result<std::optional<FeedEntry>> feed_entry(const View& view, std::uint64_t sequence);

// Steps through the records. After an error of a row it goes on behind that row.
class FeedWalk {
  public:
    enum class Order : std::uint8_t { kOldestFirst, kNewestFirst };
    // It stands at `from`, or at the next record in its order. `view` outlives it.
    // `skims`: as kv::Snapshot::skim_below().
    FeedWalk(const View& view, std::uint64_t from, Order order = Order::kOldestFirst,
             bool skims = false);

    // Of the record where it stands; nullopt: at the end.
    [[nodiscard]] Result<std::optional<std::uint64_t>> sequence() const;
    // False only if no field of that record has this text in it. Much cheaper than next().
    [[nodiscard]] bool may_have(std::string_view text) const;
    void skip();
    // That record, and it steps on. nullopt: at the end.
    Result<std::optional<FeedEntry>> next();

  private:
    std::unique_ptr<kv::Iterator> it_;
    Order order_;
};

// The last record of which `is_early` holds. It must hold of all records before that one, too.
// About fifty reads at most.
Result<std::optional<FeedEntry>> last_entry_where(
    const View& view, const proto::FeedHead& head,
    const std::function<bool(const FeedEntry&)>& is_early);
// Where the records begin that were made at this time or later.
Result<std::uint64_t> first_sequence_since(const View& view, const proto::FeedHead& head,
                                           std::uint64_t time_ms);

// What the feed was like before the first record that it has at `sequence` or later.
struct FeedMark {
    std::string chain;
    std::uint64_t bytes_so_far = 0;
};
Result<FeedMark> mark_before(const View& view, const proto::FeedHead& head, std::uint64_t sequence);
// How many records were made with a sequence in [from, to), whether they are still there or not.
std::uint64_t records_between(const proto::Recoveries& recoveries, std::uint64_t from,
                              std::uint64_t to);

// What a reader must be told who has seen all records before the sequence `from`.
struct FeedPosition {
    // It has seen changes that this recovery has undone.
    std::optional<proto::Recovery> undone_by;
    std::uint64_t missed = 0;  // records that have left the feed, and that it has not seen
    bool is_ahead = false;     // this feed has not come so far
    std::uint64_t next = 0;    // where it goes on; not ahead of the feed
};
// `from` 0: it wants all that is there, and has missed nothing.
Result<FeedPosition> feed_position(const View& view, const proto::FeedHead& head,
                                   std::uint64_t from);

// Whether TrimFeed may find something to drop, at this cluster time.
Result<bool> is_trim_due(const View& view, std::uint64_t stamp_ms);

// The recoveries and the moves at which the feed has left sequences out, oldest first.
std::vector<proto::Recovery> feed_leaps(const proto::Recoveries& recoveries);

}  // namespace hamster::meta
