// The two clusters of --sites, how they are asked, and what their clients have written.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "content.h"
#include "forming/peer.h"
#include "report.h"
#include "s3_client.h"
#include "sites/sites_plan.h"

namespace hamster::simulation::sites {

using forming::Peer;

// A version or a delete marker that a client has asked for.
struct Written {
    std::size_t number = 0;  // a version has it in its metadata
    std::string key = {};
    bool is_marker = false;
    Content content = {};
    std::string id = {};  // empty: it was not acknowledged
    int deletes = 0;      // that were sent and not refused
    bool is_deleted = false;
    int changes_sent = 0;  // of its tags and locks
    int changes_answered = 0;
};

struct Site {
    std::string name = {};
    std::vector<std::unique_ptr<Peer>> nodes = {};
    Site* other = nullptr;
    const Rule* rule = nullptr;  // by which the other site gets what is written here
    std::deque<Written> written = {};
};

// Of the one bucket that both sites have. `id` names a version.
S3Request request_of(std::string method, std::string key, std::string subresource = {},
                     std::string id = {});
// An admin operation, by its path behind "/v1/".
S3Request operation(std::string_view path, std::string json);
inline constexpr std::string_view kSharedBucket = "data";

class Stage {
  public:
    Stage(std::uint64_t seed, bool verbose);

    // Starts what is down. Called every few milliseconds.
    void tend();
    void power_off(Peer& node, runtime::Micros for_time);
    void stop(Peer& node);
    // All nodes serve, at the newest level.
    [[nodiscard]] bool is_whole() const;
    // The leader in half of the cases, if there is one.
    [[nodiscard]] Peer& some_node(const Site& site);

    // Through any node. Status 0: no answer.
    Task<S3Reply> ask(const Site* site, S3Request request);
    // Again, until there is a clear answer. Only while there are no faults.
    Task<S3Reply> insist(const Site* site, S3Request request);
    // The same, and it must succeed.
    Task<S3Reply> demand(const Site* site, S3Request request);
    Task<void> rest(std::int64_t low_ms, std::int64_t high_ms);

    void say(const std::string& text) const;
    [[nodiscard]] runtime::Micros some(std::int64_t low_ms, std::int64_t high_ms);
    [[nodiscard]] bool chance(std::uint64_t percent) { return random_.below(100) < percent; }
    [[nodiscard]] std::uint64_t below(std::uint64_t n) { return random_.below(n); }
    [[nodiscard]] runtime::Time now() const { return sim.now(); }
    [[nodiscard]] bool goes_on() const { return !is_work_over && !report.failed(); }

    const SitesPlan plan;
    Report report;
    runtime::sim::Simulator sim;
    std::array<Site, 2> sites;
    bool is_work_over = false;
    std::uint64_t requests = 0;

  private:
    void tend(const Site& site, Peer& node);

    const bool verbose_;
    runtime::Prng random_;
};

}  // namespace hamster::simulation::sites
