// The machines of --disks and their time. It starts what is down, and watches what must hold at
// every moment. Whatever waits here steps the simulator, and so is not for tasks.
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <functional>
#include <list>
#include <string>
#include <utility>
#include <vector>

#include "admin/fields.h"
#include "disks/host.h"
#include "disks/rack_plan.h"
#include "report.h"
#include "runtime/prng.h"
#include "s3_client.h"
#include "scenario.h"
#include "seed.h"

namespace hamster::simulation::racks {

class Rack {
  public:
    Rack(RackPlan its_plan, Seed seed, bool verbose);

    // False: not within the limit, or an invariant is broken.
    bool until(const std::function<bool()>& done, Micros limit);
    // The same for a costly look that says what is lacking. Returns its last answer.
    std::string until_nothing_lacks(const std::function<std::string()>& lack, Micros limit);
    void pass(Micros time);
    // No time, a few I/Os of the machine, or seconds.
    void pass_a_moment(const Host& host);
    // Of all machines, at one of the next I/O boundaries of this one. They start again as soon as
    // time passes.
    void cut_power(const Host& host, std::uint64_t within_ios);
    void cut_power();
    // Like SIGTERM, and waits for the end.
    void stop(Host& host);
    // Ends all machines and tasks.
    RunResult close();

    void spawn(Task<void> task);
    Task<S3Reply> call(std::string address, S3Request request);
    S3Reply await(Task<S3Reply> task);
    // Through the control API. `route` as in the table of operations.
    template <class Answer = admin::Nothing>
    Result<Answer> ask(const Host& host, std::string_view route, const std::string& json = {}) {
        TRY_ASSIGN(const boost::json::value answer, ask_json(host, route, json));
        return admin::from_json<Answer>(answer);
    }
    Result<boost::json::value> ask_json(const Host& host, std::string_view route,
                                        const std::string& json);
    // The same, and nobody waits for the answer.
    void order(const Host& host, std::string_view route, const std::string& json = {});

    Host& add_host(std::size_t disks);
    Bay& add_bay(Host& host, std::string path = {});
    void strike(Bay& bay, Ailment ailment);
    // Null if there is none.
    [[nodiscard]] Host* host_named(std::string_view name);
    // Without those that are gone.
    [[nodiscard]] std::vector<Bay*> bays();
    // Those that are to be up, and have a disk that is well.
    [[nodiscard]] std::vector<Host*> able();
    // Of these, the one that serves and has applied the most; null: none serves.
    [[nodiscard]] Host* best();

    void say(const std::string& text) const;
    [[nodiscard]] bool chance(std::uint64_t percent) { return random.below(100) < percent; }
    template <class T>
    [[nodiscard]] T any_of(const std::vector<T>& all) {
        return all[random.below(all.size())];
    }
    template <class T>
    void shuffle(std::vector<T>& all) {
        for (std::size_t i = all.size(); i > 1; --i) std::swap(all[i - 1], all[random.below(i)]);
    }

    const RackPlan plan;
    Report report;
    runtime::Prng random;
    PhaseStreams phases{plan.seed};
    runtime::sim::Simulator sim;
    std::list<Host> hosts;
    // More is away than is promised. A start may fail, and the operator overrules none.
    bool is_beyond_promise = false;
    std::uint64_t highest_applied = 0;  // by any node, ever
    std::uint64_t requests = 0;

  private:
    void maintain(Host& host);
    void handle_end(Host& host, Result<void> end);
    Task<S3Reply> call_control(const Host* host, std::string route, std::string json);

    const bool verbose_;
    runtime::Gate gate_;
};

}  // namespace hamster::simulation::racks
