// An operator who does what alarms and failed starts advise, no more and no less. It knows nothing
// about recoveries. It can only tell whether the condition of a step holds, such as "if the disk is
// broken".
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "operator/remedies.h"

namespace hamster::simulation::racks {

class Operator {
  public:
    // `first` is the first site, which may be `site` itself. Both outlive the operator.
    Operator(Site* site, const Site* first) : site_(*site), first_(*first), rack_(*site->rack) {}

    // Returns when nothing is wrong any more, or when no advice is left to follow.
    void follow_advice();

    // What was still wrong then, without the alarms that only time ends.
    [[nodiscard]] const std::vector<std::string>& unresolved() const { return unresolved_; }
    // The losses that were named by the steps which it has carried out.
    [[nodiscard]] const std::set<base::Loss>& announced() const { return announced_; }

  private:
    std::vector<Symptom> look();
    void add_alarms(Host& host, std::vector<Symptom>* symptoms);
    [[nodiscard]] bool holds(base::When condition, const Symptom& symptom) const;
    // Returns whether it has changed something.
    bool take_step(const Symptom& symptom);

    Site& site_;
    const Site& first_;
    Rack& rack_;
    std::map<std::string, runtime::Time> seen_since_;
    using Attempt = std::pair<std::string, base::Remedy>;
    std::map<Attempt, int> successes_;
    std::map<Attempt, int> refusals_;
    runtime::Time last_step_{};
    std::vector<std::string> unresolved_;
    std::set<base::Loss> announced_;
};

}  // namespace hamster::simulation::racks
