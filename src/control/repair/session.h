// The state of one run of the engine, which its parts share: the last look at the node, the time
// that has passed, the answers, and the steps that were taken. It also makes the calls to the node.
#pragma once

#include <boost/json/value.hpp>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "repair/dialog.h"
#include "repair/engine.h"
#include "repair/findings.h"

namespace hamster::repair {

inline constexpr runtime::Micros kLookInterval = std::chrono::seconds(2);
// After a start or a step, alarms come and go for this long.
inline constexpr runtime::Micros kSettlingTime = std::chrono::seconds(10);
// The store gets this long to end a problem, before the steps so far count as not having helped.
inline constexpr runtime::Micros kPatience = std::chrono::seconds(40);
// A wait ends after this long without a step and without progress.
inline constexpr runtime::Micros kLongestStandstill = std::chrono::seconds(100);

// How often a run takes one remedy for one node or disk.
inline constexpr int kMostSuccesses = 2;
inline constexpr int kMostRefusals = 3;

// What has become of one remedy for one node or disk.
struct Attempts {
    int successes = 0;
    int refusals = 0;
    runtime::Micros refused_at{};
    // It is not tried again until another step has succeeded.
    bool is_set_aside = false;
    std::optional<NextAction> next{};  // what its last attempt has left for a person
};

// The versions that cannot be read.
struct UnreadableCount {
    std::uint64_t unavailable = 0;  // their shards may be on nodes or disks that are down
    std::uint64_t lost = 0;         // and their loss is not accepted yet
    std::map<std::string, std::uint64_t> lost_by_bucket{};
    std::string oldest_lost{};  // when the first of these was written; empty if that is not known
    std::vector<std::string> examples{};
};

class Session {
  public:
    // `its_environment` outlives it.
    Session(Environment* its_environment, Mode its_mode)
        : environment(its_environment),
          mode(its_mode),
          dialog(its_environment, its_mode == Mode::kInteractive) {}

    // Replaces `found`. A stopped node is started first, except in a dry run.
    runtime::Task<Result<void>> look();
    // The next look starts it again.
    runtime::Task<Result<void>> stop_node();
    // Returns false once the person has interrupted the command.
    runtime::Task<bool> wait(runtime::Micros time);
    // The same without a wait, for long work and before a step.
    runtime::Task<bool> may_go_on() { return wait(runtime::Micros()); }

    template <class Response, class Request = admin::Nothing>
    runtime::Task<Result<Response>> call(std::string route, Request request = {}) {
        CO_TRY_ASSIGN(const boost::json::value json,
                      co_await call_json(std::move(route), admin::to_json(std::move(request))));
        co_return admin::from_json<Response>(json);
    }

    void tell(Notice::Kind kind, std::string text) const;
    // Tells and records a step that is about to run. An empty `command` selects the remedy's own.
    void begin_step(base::Remedy remedy, std::string command = {}, Cost cost = {});
    // Says that a step has changed the store.
    void note_change();
    // Shows `cost`, `facts` and the other copies, and asks for consent.
    runtime::Task<bool> accepts_loss(base::Remedy remedy, Cost cost, std::string facts);

    // Whether `problem` has lasted for `time` since the last change. A refused start lasts anyway.
    [[nodiscard]] bool has_lasted(const Problem& problem, runtime::Micros time) const;
    // Whether `problem` is more than a passing effect of a start or a step.
    [[nodiscard]] bool has_settled(const Problem& problem) const;
    // The time since the last change, or since the store last made progress.
    [[nodiscard]] runtime::Micros standstill() const { return now - progressed_at_; }
    [[nodiscard]] bool has_changed_something() const { return changed_at_.has_value(); }
    Attempts& attempts(const Problem& problem, base::Remedy remedy);

    Environment* environment;
    Mode mode;
    Dialog dialog;
    Findings found;
    runtime::Micros now{};  // the sum of all waits
    bool is_interrupted = false;
    bool has_started_node = false;  // at any time in this run
    std::vector<TakenStep> steps;
    std::optional<UnreadableCount> unreadable;  // if they were listed since the last change
    // By backup and bucket: how many lost versions a restore has left. More call for another one.
    std::map<std::pair<std::string, std::string>, std::uint64_t> lost_after_restore;
    // A backup that may have lost versions cannot be read, and the person has not given it up.
    bool awaits_backup = false;

  private:
    runtime::Task<Result<boost::json::value>> call_json(std::string route,
                                                        boost::json::value request);
    runtime::Task<Result<void>> observe_or_start();
    runtime::Task<Result<void>> await_other_process();
    runtime::Task<void> read_status();
    runtime::Task<void> examine_disks();

    std::optional<runtime::Micros> changed_at_;
    runtime::Micros progressed_at_{};
    // Those since the last change. One that comes back, as with a leader that comes and goes, is no
    // progress.
    std::set<Backlog> backlogs_;
    std::optional<Findings> last_served_;  // the last look that had a status
    int starts_since_step_ = 0;
    std::optional<OfflineReport> examined_;  // since the last change
    std::map<std::string, runtime::Micros> first_seen_;
    std::map<std::pair<base::Remedy, std::string>, Attempts> attempts_;
};

}  // namespace hamster::repair
