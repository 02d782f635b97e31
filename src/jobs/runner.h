// Runs the background work of a node, and lists it. A node has one Runner. Each part of the node
// adds its jobs to a Group of its own, because parts stop one after the other. Control loop.
#pragma once

#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "jobs/job.h"
#include "runtime/stop.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::jobs {

class Runner {
  public:
    // Without `leads` the node is alone, and always leads.
    explicit Runner(runtime::World* control, std::function<bool()> leads = {})
        : control_(control), leads_(std::move(leads)) {}

    [[nodiscard]] bool leads() const { return !leads_ || leads_(); }
    // The jobs that this node has to run now, by name and subject. See Spec::is_of_disk.
    [[nodiscard]] std::vector<Status> list() const;
    // Cheap enough to ask each second, also with thousands of jobs.
    [[nodiscard]] std::vector<Status> stalled(std::size_t most) const;

  private:
    friend class Group;

    runtime::World* control_;
    std::function<bool()> leads_;
    std::vector<std::weak_ptr<Job>> jobs_;
};

class Group {
  public:
    // The runner outlives it. `room`: a literal, under which the errors are logged.
    explicit Group(Runner* runner, std::string_view room = "jobs") : runner_(runner), room_(room) {}

    // Starts the job. After end() it takes no step.
    std::shared_ptr<Job> add(Spec spec);
    // Ends all jobs, and does not wait.
    void end();
    [[nodiscard]] bool is_ending() const { return stop_.is_requested(); }  // any loop
    // The same, and waits for the steps that run.
    runtime::Task<void> stop();

  private:
    runtime::Task<void> run(std::shared_ptr<Job> job);
    runtime::Task<void> follow_leader();

    Runner* runner_;
    std::string_view room_;
    std::vector<std::shared_ptr<Job>> jobs_;
    bool follows_leader_ = false;
    runtime::Stop stop_;
    runtime::Gate gate_;
};

}  // namespace hamster::jobs
