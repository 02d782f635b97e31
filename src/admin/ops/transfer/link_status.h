// How far each link of replication is, and the import that runs. All of it is in the metadata, so
// every node tells the same.
#pragma once

#include <cstddef>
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
class Link;
}

namespace hamster::admin {

// The counts are of versions.
struct LinkStatus {
    std::string bucket{};
    std::string remote{};
    std::string remote_bucket{};
    std::uint64_t lag_seconds = 0;  // so long the first one has waited; failed ones do not count
    std::uint64_t owed = 0;         // with the failed ones
    std::uint64_t owed_bytes = 0;
    std::uint64_t failed = 0;
    std::uint64_t copied = 0;
    std::uint64_t skipped = 0;
    bool is_sweeping = false;  // it still looks for versions to copy, so more may be owed
    bool is_disabled = false;  // all its rules are, so nothing is copied
    std::optional<std::string> last_arrived{};
    std::string error{};  // why nothing arrives; empty: it does
    std::uint64_t failing_seconds = 0;
    std::uint64_t differences = 0;  // that the last comparison has found
    bool may_differ = false;        // something has happened here since then that cannot follow
    // It may differ, and neither the operator nor an alarm of the site accounts for that. Only for
    // the alarms of this node, so it is not among the fields.
    bool needs_comparison = false;

    // As far as this side knows, clients get the same at the remote.
    [[nodiscard]] bool is_up_to_date() const {
        return owed == 0 && !is_sweeping && !is_disabled && error.empty() && differences == 0 &&
               !may_differ;
    }

    [[nodiscard]] std::string name() const {
        return bucket + " to " + remote + "/" + remote_bucket;
    }
    Fields fields() {
        return {{"bucket", &bucket},
                {"remote", &remote},
                {"remote_bucket", &remote_bucket},
                {"lag_seconds", &lag_seconds},
                {"owed", &owed},
                {"owed_bytes", &owed_bytes},
                {"failed", &failed},
                {"copied", &copied},
                {"skipped", &skipped},
                {"is_sweeping", &is_sweeping},
                {"is_disabled", &is_disabled},
                {"last_arrived", &last_arrived, kOrNull},
                {"error", &error},
                {"failing_seconds", &failing_seconds},
                {"differences", &differences},
                {"may_differ", &may_differ}};
    }
};

struct ImportGlance {
    std::uint64_t number = 0;
    std::string url{};
    std::string stage{};  // survey, copy or compare
    std::uint64_t copied = 0;
    std::uint64_t copied_bytes = 0;
    std::string error{};  // what it waits for
    Fields fields() {
        return {{"number", &number},
                {"url", &url},
                {"stage", &stage},
                {"copied", &copied},
                {"copied_bytes", &copied_bytes},
                {"error", &error}};
    }
};

// So many are in the status of a node, and so in the metrics and the alarms.
inline constexpr std::size_t kLinksInStatus = 100;

bool has_only_disabled_rules(const meta::View& view, const proto::Link& link);
// Not for a loop. `now_ms`: cluster time.
LinkStatus link_status(const meta::View& view, const proto::Link& link, std::uint64_t now_ms);
// Those that fail come first, then those with failed versions, then those that lag most.
Result<std::vector<LinkStatus>> worst_links(const meta::View& view, std::uint64_t now_ms);
Result<std::optional<ImportGlance>> glance_at_import(const meta::View& view);
// The number of the last import, if it has failed within a day and was no dry run. Else 0.
Result<std::uint64_t> recently_failed_import(const meta::View& view, std::uint64_t now_ms);

// Registers their gauges. `links` outlives every snapshot of the metrics.
void show_links(base::Metrics* metrics, const std::vector<LinkStatus>* links);

}  // namespace hamster::admin
