// One job: what a room says about it (Spec), what a step answers (Next), and what a step works with
// (Job). docs/internals/jobs.md.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"
#include "jobs/backoff.h"
#include "jobs/tracker.h"
#include "runtime/stop.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::jobs {

class Job;

// For a moment two nodes may think that they lead: a step must bear that.
enum class Who : std::uint8_t { kEachNode, kLeader };

// How a step has ended, if not with an error.
struct Next {
    enum class Kind : std::uint8_t { kIdle, kMore, kBusy, kWaits, kDone };
    Kind kind = Kind::kIdle;
    std::string what = {};
    std::optional<runtime::Micros> rest = {};

    // Nothing is left to do. The next step comes after Spec::every.
    static Next idle() { return {}; }
    // It has advanced, and there is more. The job rests as long as the step took: clients get half
    // of the time.
    static Next more() { return {.kind = Kind::kMore}; }
    // Work is under way in other tasks, which tell the job when they advance or fail.
    static Next busy() { return {.kind = Kind::kBusy}; }
    // See Job::wait_for().
    static Next waits_for(std::string what) { return {Kind::kWaits, std::move(what)}; }
    // The job ends, and leaves the list.
    static Next done() { return {.kind = Kind::kDone}; }
    // The same, with another rest.
    [[nodiscard]] Next after(runtime::Micros time) const { return {kind, what, time}; }
};

using Step = runtime::Task<Result<Next>>;

struct Spec {
    std::string name;          // as "audit-export". Scripts and metrics use it: it never changes
    std::string subject = {};  // which of several with this name: a webhook, a link. Never a key
    Who who = Who::kEachNode;
    // Keeps the node itself going, and has no progress to show. Listed only on request or in
    // trouble.
    bool is_chore = false;
    bool has_own_alarm = false;  // for its failures: then only a step that hangs is a stall
    runtime::Micros every = std::chrono::seconds(1);  // the rest between two looks for work
    runtime::Micros first_after{0};
    std::optional<Backoff> retry = {};  // after a step that fails; none: after `every`
    runtime::World* loop = nullptr;     // of the steps; null: the control loop
    // A plain lambda that calls a coroutine. Steps of one job never overlap.
    std::function<Step(Job*)> step;
    // After the last step of a turn: the node leads no more, or the job ends. On the same loop.
    std::function<runtime::Task<void>()> resign = {};
    // Each disk has such a job, and is its subject. The list has one row for all that work.
    bool is_of_disk = false;
};

struct Status : Standing {
    std::string name;
    std::string subject;
    Who who = Who::kEachNode;
    bool is_chore = false;
    std::string_view room;
    bool is_stalled = false;
    bool is_of_disk = false;
};

// Any loop, except where said.
class Job {
  public:
    // Group::add() makes and runs one. A job that nobody runs serves to call a step directly.
    Job(runtime::World* control, Spec spec);

    // False: the step must return soon, because the job ends or the node leads no more. It stays
    // false until the step has returned, and `resign` too.
    [[nodiscard]] bool goes_on() const { return has_turn_ && !stop_.is_requested(); }
    // Sleeps inside a step, but only while goes_on(), which it returns.
    runtime::Task<bool> pause(runtime::Micros time) const;

    // Some work is done. A long step says so often, or reports progress.
    void advance();
    // It counts as an advance if `done` has grown.
    void report(Progress progress);
    // There is work, and it rightly waits. The text completes "waits for ...". That is never an
    // alarm: so what can last for ever needs an alarm of its own, or is an error. An advance, an
    // error or an empty text ends it.
    void wait_for(std::string what);
    // A failure that does not end the step. The log gets it once.
    void note_error(std::string text);

    // The next step comes without a rest. Control loop.
    void wake();
    // The same, and waits until a step that begins after this call has not said Next::more(). A job
    // of the leader takes no step elsewhere. Control loop.
    runtime::Task<void> catch_up();
    // No further step comes.
    void end();
    // Its last step has returned, and `resign` too.
    [[nodiscard]] bool has_ended() const { return has_ended_; }
    [[nodiscard]] bool is_stalled(runtime::Time now) const;
    [[nodiscard]] Status status() const;

  private:
    friend class Group;

    runtime::Task<void> run(std::function<bool()> leads);
    runtime::Task<runtime::Micros> take_step();
    runtime::Micros settle(Result<Next> next, runtime::Micros took);
    runtime::Task<void> resign();
    void lose_turn();
    void track(const std::function<void(Tracker&, runtime::Time)>& change);

    runtime::World* control_;
    const Spec spec_;
    runtime::World* loop_;
    std::string_view room_ = "jobs";
    runtime::Stop stop_;
    std::atomic<bool> has_turn_ = true;
    std::atomic<bool> has_ended_ = false;
    bool has_stepped_ = false;  // in this turn
    bool is_woken_ = false;
    bool has_more_ = false;       // by the last step
    std::uint64_t asked_ = 0;     // calls of catch_up()
    std::uint64_t answered_ = 0;  // those that may return
    runtime::Signal caught_up_;
    std::uint32_t failed_steps_ = 0;  // in a row
    mutable std::mutex mutex_;        // for the tracker
    Tracker tracker_;
};

}  // namespace hamster::jobs
