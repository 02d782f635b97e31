// The delivery state of each target (consumer) of the change feed: the webhooks, and the audit
// export unless it is off. It shows backlog, errors and lost records in the status, the metrics and
// the alarms. It is computed from the replicated metadata, so every node reports the same.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/fields.h"

namespace hamster::base {
class Metrics;
}
namespace hamster::meta {
class View;
}
namespace hamster::proto {
class FeedTarget;
}

namespace hamster::admin {

// The counts are of events for a webhook, and of records for the export.
struct TargetStatus {
    std::string name{};
    std::string url{};
    std::uint64_t waiting = 0;
    std::uint64_t oldest_seconds = 0;
    // The backlog as a percentage of the feed's size limit. At 100, the oldest waiting record is
    // dropped.
    std::uint64_t feed_percent = 0;
    std::optional<std::string> last_arrived{};
    std::string error{};
    std::uint64_t failing_seconds = 0;
    std::uint64_t skipped = 0;
    std::uint64_t lost = 0;
    std::optional<std::uint64_t> seconds_since_loss{};
    Fields fields() {
        return {{"name", &name,
                 "The name of the webhook. The audit export has its name in parentheses."},
                {"url", &url, "Its address, without what may be secret."},
                {"waiting", &waiting, "Events or records that have not arrived yet."},
                {"oldest_seconds", &oldest_seconds, "How long the first of them has waited."},
                {"feed_percent", &feed_percent,
                 "The part of the feed's size from that one on. At 100 it is lost."},
                {"last_arrived", &last_arrived, "When the last one arrived.", kOrNull},
                {"error", &error, "Why the next one does not arrive. Empty: it does."},
                {"failing_seconds", &failing_seconds, "How long it has been failing."},
                {"skipped", &skipped, "Events that were given up."},
                {"lost", &lost, "Those that left the feed while they waited."},
                {"seconds_since_loss", &seconds_since_loss, "How long ago the last one was lost.",
                 kOrNull}};
    }
};

// Do not call these on an event loop. `now_ms` is cluster time.
Result<TargetStatus> target_status(const meta::View& view, const proto::FeedTarget& target,
                                   std::uint64_t now_ms);
Result<std::vector<TargetStatus>> target_statuses(const meta::View& view, std::uint64_t now_ms);

// Registers their gauges. `targets` outlives every snapshot of the metrics.
void register_target_gauges(base::Metrics* metrics, const std::vector<TargetStatus>* targets);

}  // namespace hamster::admin
