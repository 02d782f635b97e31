// How far each target of the feed is: the webhooks, and the audit export unless it is off. All of
// it is in the metadata, so every node tells the same.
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
    std::string name{};  // of the export: (audit)
    std::string url{};   // without what may be secret in it
    std::uint64_t waiting = 0;
    std::uint64_t oldest_seconds = 0;  // so long the first of them has waited
    // Of the feed's size, taken from that one on. At 100 it is lost.
    std::uint64_t feed_percent = 0;
    std::optional<std::string> last_arrived{};
    std::string error{};  // why the next one does not arrive; empty: it does
    std::uint64_t failing_seconds = 0;
    std::uint64_t skipped = 0;
    std::uint64_t lost = 0;
    std::optional<std::uint64_t> seconds_since_loss{};
    Fields fields() {
        return {{"name", &name},
                {"url", &url},
                {"waiting", &waiting},
                {"oldest_seconds", &oldest_seconds},
                {"feed_percent", &feed_percent},
                {"last_arrived", &last_arrived, kOrNull},
                {"error", &error},
                {"failing_seconds", &failing_seconds},
                {"skipped", &skipped},
                {"lost", &lost},
                {"seconds_since_loss", &seconds_since_loss, kOrNull}};
    }
};

// Not for a loop. `now_ms`: cluster time.
Result<TargetStatus> target_status(const meta::View& view, const proto::FeedTarget& target,
                                   std::uint64_t now_ms);
Result<std::vector<TargetStatus>> target_statuses(const meta::View& view, std::uint64_t now_ms);

// Registers their gauges. `targets` outlives every snapshot of the metrics.
void show_targets(base::Metrics* metrics, const std::vector<TargetStatus>* targets);

}  // namespace hamster::admin
