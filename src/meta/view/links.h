// Queries about replication: remotes, links, and what they owe. Any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "meta/view/view.h"
#include "proto/transfer.pb.h"

namespace hamster::meta {

// In name order, without the source of an import and the second site.
Result<std::vector<proto::Remote>> remotes(const View& view);
Result<std::optional<proto::Remote>> remote_named(const View& view, std::string_view name);

// Of all buckets, oldest first.
Result<std::vector<proto::Link>> all_links(const View& view);
Result<std::optional<proto::Link>> link_numbered(const View& view, std::uint64_t number);
// Since its last whole comparison, something has happened here that cannot follow.
bool is_in_doubt(const View& view, const proto::Link& link);

struct OwedEntry {
    std::string key;
    std::string place;
    proto::Owed owed;
    // For View::version().
    [[nodiscard]] VersionId id() const;
};
// In the order of their turns, behind the ticket `after`.
Result<std::vector<OwedEntry>> owed_in_turn(const View& view, const proto::Link& link, Lane lane,
                                            std::uint64_t after, std::size_t limit);
// Of one key, in both lanes, the oldest version first.
Result<std::vector<OwedEntry>> owed_of_key(const View& view, std::uint64_t link,
                                           std::string_view key, std::size_t limit);
// When the first one that waits began to; 0: none does. Those that have failed do not count.
Result<std::uint64_t> waiting_since_ms(const View& view, const proto::Link& link);

// As x-amz-replication-status says it; kNone: there is no such header.
enum class ReplicationStatus : std::uint8_t { kNone, kCompleted, kPending, kFailed, kReplica };
Result<ReplicationStatus> replication_status(const View& view, const proto::Bucket& bucket,
                                             std::string_view key, const proto::Version& version);

}  // namespace hamster::meta
