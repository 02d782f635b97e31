// Finds records in the feed. There is no index: a call looks at the records in their order, stops
// after a bounded amount of work, and says where the next call goes on. Calls that follow each
// other so skip no record and repeat none. Not for a loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/result.h"
#include "feed/record_filter.h"
#include "meta/view/feed.h"

namespace hamster::feed {

struct SearchLimits {
    std::size_t found = 1000;
    std::size_t found_bytes = 2UL << 20;  // a record with a policy has up to 70 KiB
    std::size_t looked_at = 20'000;       // some ten milliseconds of a thread of the pool
};

struct FoundRecords {
    std::vector<meta::FeedEntry> entries;
    // The first record that was not looked at. nullopt: there is none.
    std::optional<std::uint64_t> stopped_at;
    // The search has stopped there because that record is damaged.
    bool is_unreadable = false;
};

struct Sequences {
    std::uint64_t from = 0;
    std::uint64_t end = 0;  // the first one behind them
};

Result<FoundRecords> search(const meta::View& view, const RecordFilter& filter, Sequences among,
                            meta::FeedWalk::Order order, const SearchLimits& limits);

}  // namespace hamster::feed
