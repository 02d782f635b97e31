// Both sites as this one knows them, and whether the second is ready to take over. All of it is in
// the metadata, so every node tells the same.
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

// What it says of the other site is as last heard. Any text may quote that site, or a name.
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
    std::string remote{};  // as its links name it
    std::uint64_t bytes_per_second = 0;

    std::optional<std::string> last_heard{};
    std::uint64_t silent_seconds = 0;  // since the pairing, if it was never heard
    bool is_silent = false;            // for too long
    std::string error{};               // why messages or versions do not arrive
    std::uint64_t failing_seconds = 0;
    bool ended = false;  // by the other site

    std::uint64_t buckets = 0;  // that follow
    std::uint64_t owed = 0;     // versions, with the failed ones
    std::uint64_t owed_bytes = 0;
    std::uint64_t failed = 0;
    std::uint64_t skipped = 0;
    std::uint64_t lag_seconds = 0;
    bool is_sweeping = false;   // more may be owed
    bool is_comparing = false;  // settings or identities may not have followed yet
    std::uint64_t unversioned = 0;
    std::vector<std::string> unversioned_names{};  // the first ones
    std::vector<std::string> left_out{};
    std::uint64_t waiting = 0;  // for the consent of the second site
    std::uint64_t refused = 0;
    std::uint64_t conflicts = 0;
    std::vector<std::string> conflict_texts{};  // the first ones
    std::uint64_t only_here = 0;                // versions that only the second site has

    bool ready = false;
    bool nothing_missing = false;        // the first site has handed over, and the second knows it
    std::vector<std::string> reasons{};  // why it is not ready: sentences, with what to do
    ReportVerdict verdict{};             // its text does not repeat them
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

// It asks nobody, so `ready` is as last heard; get_site() makes sure. A first site reads all its
// buckets and links: not for a loop. `now_ms`: cluster time.
Result<SiteStatus> site_status(const meta::View& view, base::Metrics* metrics,
                               std::uint64_t now_ms);

}  // namespace hamster::admin
