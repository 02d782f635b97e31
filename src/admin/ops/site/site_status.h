// The state of replication between two sites, as this site knows it, and whether the second site is
// ready to take over. The first site takes writes, and the second is its read-only replica. The
// status is computed from the metadata, so every node of a site reports the same. It is used by
// `hamster site status`, the metrics and the alarms.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/ops/transfer/report_verdict.h"

namespace hamster::base {
class Metrics;
}
namespace hamster::meta {
class View;
}

namespace hamster::admin {

// What it says about the other site is as of that site's last report. Any text may quote that site
// or a user's name for something.
struct SiteStatus {
    // alone, first, second, handing_over, handed_over, taking_back or replaced
    std::string role = "alone";
    bool read_only = false;
    std::uint64_t generation = 0;  // promotions so far
    std::string cluster{};
    std::string peer_cluster{};  // these two are empty until they are known
    std::string peer_role{};
    // These three only at a first site.
    std::string peer_url{};
    std::string remote{};  // the name by which its replication links know the second site
    std::uint64_t bytes_per_second = 0;

    std::optional<std::string> last_heard{};
    std::uint64_t silent_seconds = 0;  // since the last report, or else since the pairing
    bool is_silent = false;            // for too long
    std::string error{};               // why messages or versions do not arrive
    std::uint64_t failing_seconds = 0;
    bool ended = false;  // the other site has ended the pairing

    std::uint64_t buckets = 0;  // that are replicated
    std::uint64_t owed = 0;     // pending versions, including the failed ones
    std::uint64_t owed_bytes = 0;
    std::uint64_t failed = 0;
    std::uint64_t skipped = 0;
    std::uint64_t lag_seconds = 0;
    bool is_sweeping = false;       // buckets are still being scanned, so more may be pending
    bool is_comparing = false;      // settings or identities may not be replicated yet
    std::uint64_t unversioned = 0;  // buckets not replicated for lack of versioning
    std::vector<std::string> unversioned_names{};  // the first ones
    std::vector<std::string> left_out{};           // buckets that the operator has excluded
    std::uint64_t waiting = 0;                     // changes that wait for consent (consent.h)
    std::uint64_t refused = 0;
    std::uint64_t conflicts = 0;
    std::vector<std::string> conflict_texts{};  // the first ones
    std::uint64_t only_here = 0;                // versions that only the second site has

    bool ready = false;
    bool nothing_missing = false;        // the first site has handed over, and the second knows it
    std::vector<std::string> reasons{};  // why it is not ready: sentences, with what to do
    ReportVerdict verdict{};             // its text does not repeat `reasons`
    // Those of the reasons that need an operator, or have lasted too long. Only for the alarms of
    // this node, so it is not among the fields.
    std::vector<std::string> overdue{};

    Fields fields() {
        return {{"role", &role},
                {"read_only", &read_only},
                {"generation", &generation},
                {"cluster", &cluster},
                {"peer_cluster", &peer_cluster},
                {"peer_role", &peer_role},
                {"peer_url", &peer_url},
                {"remote", &remote},
                {"bytes_per_second", &bytes_per_second},
                {"last_heard", &last_heard, kOrNull},
                {"silent_seconds", &silent_seconds},
                {"is_silent", &is_silent},
                {"error", &error},
                {"failing_seconds", &failing_seconds},
                {"ended", &ended},
                {"buckets", &buckets},
                {"owed", &owed},
                {"owed_bytes", &owed_bytes},
                {"failed", &failed},
                {"skipped", &skipped},
                {"lag_seconds", &lag_seconds},
                {"is_sweeping", &is_sweeping},
                {"is_comparing", &is_comparing},
                {"unversioned", &unversioned},
                {"unversioned_names", &unversioned_names},
                {"left_out", &left_out},
                {"waiting", &waiting},
                {"refused", &refused},
                {"conflicts", &conflicts},
                {"conflict_texts", &conflict_texts},
                {"only_here", &only_here},
                {"ready", &ready},
                {"nothing_missing", &nothing_missing},
                {"reasons", &reasons},
                {"verdict", &verdict}};
    }
};

// Sends no request, so `ready` is as of the last report; get_site() confirms it. At a first site it
// reads all buckets and links, so do not call it on an event loop. `now_ms` is cluster time.
Result<SiteStatus> site_status(const meta::View& view, base::Metrics* metrics,
                               std::uint64_t now_ms);

}  // namespace hamster::admin
