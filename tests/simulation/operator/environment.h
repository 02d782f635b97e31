// The surroundings of one run of `hamster repair` on a simulated machine, whose node a supervisor
// restarts as systemd does. Each call steps the simulator until it has its result. The environment
// also holds the engine against its promises (I28): consent comes before a loss, a dry run changes
// nothing, and "All is well" agrees with the last status.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "admin/ops/status.h"
#include "operator/site.h"
#include "repair/engine.h"

namespace hamster::simulation::racks {

class HostEnvironment final : public repair::Environment {
  public:
    // `first` is the first site, which may be `site` itself. All outlive the environment.
    HostEnvironment(Site* site, const Site* first, Host* host, repair::Mode mode);

    // Call it once.
    repair::Outcome run();
    // The losses to which the person has said yes.
    [[nodiscard]] const std::map<base::Remedy, base::Loss>& agreed() const { return agreed_; }

    Task<Result<repair::NodeProcess>> observe() override;
    Task<Result<std::string>> call(std::string route, std::string request) override;
    Task<Result<void>> start(bool accepts_lost_segments) override;
    Task<Result<void>> stop() override;
    Task<Result<repair::OfflineReport>> run_offline(repair::OfflineStep step) override;
    Task<repair::Answer> ask(repair::Question question) override;
    void tell(repair::Notice notice) override;
    Task<bool> wait(Micros time) override;

  private:
    void wait_for_end_of_start();
    Result<repair::OfflineReport> run_in_other_process(const repair::OfflineStep& step);
    void record_restored_versions(const boost::json::value& answer);

    void before_change(std::string_view what);
    void demand_consent(base::Remedy remedy);
    void judge(const repair::Outcome& outcome);
    void judge_well();
    void blame(const std::string& what);

    Site& site_;
    const Site& first_;
    Rack& rack_;
    Host& host_;
    const repair::Mode mode_;
    const runtime::Time began_;
    bool is_supervised_;       // after the command, the node is restarted whenever it is down
    bool owes_start_ = false;  // the engine has stopped a node that served
    std::optional<admin::Status> status_;  // the last one that the engine has read since a step
    std::map<base::Remedy, base::Loss> agreed_;
};

}  // namespace hamster::simulation::racks
