// An operator who runs `hamster repair` on one machine after the other, answers its questions
// truthfully, and does what it names as the next thing. It knows nothing about recoveries.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "operator/site.h"
#include "repair/engine.h"

namespace hamster::simulation::racks {

class Operator {
  public:
    // `first` is the first site, which may be `site` itself. Both outlive the operator.
    Operator(Site* site, const Site* first) : site_(*site), first_(*first), rack_(*site->rack) {}

    // Returns when nothing is wrong any more, or when nothing that the command says helps.
    void repair_site();
    // Runs the command once, in a mode without questions, and ignores what it says.
    void run_on_any_host(repair::Mode mode);

    // What was still wrong after repair_site(), without the alarms that only time ends.
    [[nodiscard]] const std::vector<std::string>& unresolved() const { return unresolved_; }
    // The losses that it was told of before a step.
    [[nodiscard]] const std::set<base::Loss>& announced() const { return announced_; }

  private:
    // The machines on which a command can be run, first those whose node does not serve.
    [[nodiscard]] std::vector<Host*> reachable_hosts() const;
    repair::Outcome run_command(Host& host, repair::Mode mode);
    void visit(Host& host);
    // Returns whether it has changed something.
    bool do_by_hand(Host& host, const repair::Outcome& outcome);
    // Counts an event. False if it has happened too often to be progress.
    bool is_progress(const Host& host, std::string_view event);
    void note_change();
    void look();

    Site& site_;
    const Site& first_;
    Rack& rack_;
    std::set<const Host*> visited_;      // since the last change
    std::set<const Host*> unexplained_;  // the last run has left the node down, and named nothing
    std::map<std::string, int> events_;
    runtime::Time last_change_{};
    std::vector<std::string> unresolved_;
    std::set<base::Loss> announced_;
};

}  // namespace hamster::simulation::racks
