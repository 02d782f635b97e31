// Queries about the targets of the feed: the webhooks and the audit export. Any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "meta/view/feed.h"

namespace hamster::meta {

// In name order. The export, meta::kAuditExport, is one of them.
Result<std::vector<proto::FeedTarget>> feed_targets(const View& view);
Result<std::optional<proto::FeedTarget>> feed_target(const View& view, std::string_view name);
Result<std::optional<proto::FeedCursor>> feed_cursor(const View& view, std::string_view target);

struct QueuedDelivery {
    std::uint64_t sequence = 0;  // of its record, which the same view has
    proto::Delivery delivery;
};
// Those of a webhook behind the sequence `after`, in order.
Result<std::vector<QueuedDelivery>> deliveries(const View& view, std::string_view webhook,
                                               std::uint64_t after, std::size_t limit);

// What a target still waits for. A few reads.
struct FeedBacklog {
    std::uint64_t records = 0;
    std::uint64_t oldest_ms = 0;  // time of the first of them; 0: there is none
    // Of the feed, from that record on. When this reaches FeedLimits::bytes, the record is lost.
    std::uint64_t feed_bytes = 0;
};
Result<FeedBacklog> feed_backlog(const View& view, const proto::FeedTarget& target,
                                 const proto::FeedCursor& cursor);

}  // namespace hamster::meta
