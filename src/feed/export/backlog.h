// What the audit export has still to write. Each file that it writes into a bucket of Hamster is a
// change too, with a record. If such records called for a file, the export would never rest. So
// they wait for the next other record, and go out with it. Any thread.
#pragma once

#include <cstdint>

#include "meta/view/feed_targets.h"

namespace hamster::feed {

// So many own records do not wait any longer, and neither do those that fill a quarter of the feed.
// One file takes them all, so the export still comes to rest.
inline constexpr std::uint64_t kMaxOwnRecords = 100;

// Whether an export has written this file: ours, or one that comes through the S3 API, from another
// cluster or from this one. A client that imitates one only delays the export of its record.
bool is_write_of_export(const proto::FeedRecord& record);

// As meta::feed_backlog(), but own records that wait are none, and do not make it older. It reads
// fewer than kMaxOwnRecords records.
Result<meta::FeedBacklog> export_backlog(const meta::View& view, const proto::FeedTarget& target,
                                         const proto::FeedCursor& cursor);
// Whether it fills so much of the feed that the export should not wait for its time.
Result<bool> is_pressing(const meta::View& view, const meta::FeedBacklog& backlog);

}  // namespace hamster::feed
